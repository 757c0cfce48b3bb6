package io.vicinal.operator;

import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.javaoperatorsdk.operator.Operator;
import java.nio.file.Path;
import java.security.Security;
import java.time.Clock;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code vicinal operator}: runs until the process is stopped. */
@Command(
    name = "vicinal operator",
    description = "Scales and upgrades a cluster on Kubernetes. The Helm chart starts it.")
@SuppressWarnings("NullAway.Init") // Options are set by picocli before the command runs.
public final class OperatorCommand implements Callable<Integer> {
  @Option(
      names = "--namespace",
      required = true,
      paramLabel = "NAME",
      description = "The namespace of the VicinalCluster.")
  private String namespace;

  @Option(
      names = "--selector",
      required = true,
      paramLabel = "LABEL=VALUE",
      description = "Selects the VicinalCluster.")
  private String selector;

  @Option(
      names = "--authorities",
      required = true,
      paramLabel = "FILE",
      description = "Trust store in PEM for the nodes' certificates.")
  private Path authorities;

  @Option(
      names = "--api-key-file",
      required = true,
      paramLabel = "FILE",
      description = "Holds an admin API key of the cluster.")
  private Path apiKey;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this help message and exit.")
  boolean help;

  private OperatorCommand() {}

  public static void main(String[] arguments) {
    // A restarted pod has a new address.
    Security.setProperty("networkaddress.cache.ttl", "1");
    Security.setProperty("networkaddress.cache.negative.ttl", "1");
    System.exit(new CommandLine(new OperatorCommand()).execute(arguments));
  }

  @Override
  public Integer call() throws InterruptedException {
    // The client must not repeat a refused eviction: by then the decision for it is stale.
    KubernetesClient client =
        new KubernetesClientBuilder()
            .withConfig(
                new ConfigBuilder()
                    .withNamespace(namespace)
                    .withRequestRetryBackoffLimit(0)
                    .build())
            .build();
    Operator operator = new Operator(service -> service.withKubernetesClient(client));
    operator.register(
        new ClusterReconciler(
            new RestClient(authorities, apiKey),
            Executors.newCachedThreadPool(),
            Clock.systemUTC()),
        controller -> controller.settingNamespace(namespace).withLabelSelector(selector));
    operator.start();
    // There is nothing to save on the way out.
    new CountDownLatch(1).await();
    return 0;
  }
}
