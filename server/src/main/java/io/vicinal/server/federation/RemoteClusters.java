package io.vicinal.server.federation;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.FederationMember;
import io.vicinal.api.VicinalException;
import io.vicinal.client.ConnectionOptions;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.client.RetryPolicy;
import io.vicinal.server.config.Options;
import io.vicinal.server.config.Setting;
import io.vicinal.server.config.YamlFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The other clusters that the operator has named; no request can add one. Thread safe. */
public final class RemoteClusters implements AutoCloseable {
  private static final String ADDRESSES = ".addresses";
  private static final String KEY_FILE = ".api-key-file";
  private static final Pattern KEY =
      Pattern.compile("([A-Za-z0-9_-]{1,64})\\.(addresses|api-key-file)");

  private final Map<String, RemoteCluster> clusters;

  private RemoteClusters(Map<String, RemoteCluster> clusters) {
    this.clusters = clusters;
  }

  /**
   * The clusters in the file of {@link Options#FEDERATION_CLUSTERS_FILE}. None is contacted before
   * it is used.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION}, naming the key
   */
  public static RemoteClusters read(Optional<Path> file) {
    Map<String, String> values = new HashMap<>();
    Set<String> names = new HashSet<>();
    for (Setting setting : file.map(YamlFile::read).orElse(List.of())) {
      Matcher key = KEY.matcher(setting.key());
      if (!key.matches()) {
        throw invalid(
            "unknown key '"
                + setting.key()
                + "'; expected NAME"
                + ADDRESSES
                + " or NAME"
                + KEY_FILE,
            null);
      }
      names.add(key.group(1));
      values.put(setting.key(), setting.text());
    }
    Map<String, RemoteCluster> clusters = new HashMap<>();
    names.forEach(name ->
        clusters.put(
            name, new RemoteCluster(name, nodes(name, values), () -> nodes(name, values))));
    return new RemoteClusters(clusters);
  }

  private static List<ConnectionOptions> nodes(String name, Map<String, String> values) {
    Optional<String> key =
        Optional.ofNullable(values.get(name + KEY_FILE)).map(file -> apiKey(name, file));
    try {
      return Stream.of(values.getOrDefault(name + ADDRESSES, "").split(",", -1))
          .map(address -> node(address.strip(), key))
          .toList();
    } catch (VicinalException e) {
      throw invalid(name + ADDRESSES + ": " + e.getMessage(), e);
    }
  }

  private static ConnectionOptions node(String address, Optional<String> key) {
    ConnectionOptions options =
        ConnectionOptions.of(address)
            .withRetry(RetryPolicy.NONE)
            .withRequestTimeout(FederationMember.MAX_TIMEOUT);
    if (key.isPresent()) {
      ConnectionOptions.requireProtectedKey(options.uri(), "grpc+tls");
    }
    return key.map(options::withApiKey).orElse(options);
  }

  private static String apiKey(String name, String file) {
    String key;
    try {
      key = Files.readString(Path.of(file)).strip();
    } catch (IOException e) {
      throw invalid(name + KEY_FILE + " cannot be read: " + e, e);
    }
    if (!key.matches("[!-~]+")) {
      throw invalid(
          name + KEY_FILE + ": " + file + " has something else; expected one API key", null);
    }
    return key;
  }

  private static VicinalException invalid(String message, @Nullable Throwable cause) {
    return new VicinalException(
        ErrorCode.INVALID_CONFIGURATION,
        Options.FEDERATION_CLUSTERS_FILE.key() + ": " + message,
        cause);
  }

  /** Begins a call of a member; see {@link RemoteCluster#call}. */
  <T> CompletableFuture<T> call(
      FederationMember member, Duration limit, Function<RemoteDatabase, T> work) {
    RemoteCluster cluster = clusters.get(member.cluster());
    return cluster != null
        ? cluster.call(limit, work)
        : CompletableFuture.failedFuture(
            new UnfitMemberException(
                "this node knows no cluster '"
                    + member.cluster()
                    + "'; expected a name in "
                    + Options.FEDERATION_CLUSTERS_FILE.key()));
  }

  @Override
  public void close() {
    clusters.values().forEach(RemoteCluster::close);
  }
}
