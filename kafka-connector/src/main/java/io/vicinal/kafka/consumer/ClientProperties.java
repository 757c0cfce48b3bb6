package io.vicinal.kafka.consumer;

import io.vicinal.api.Printable;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;

/** Recognizes the properties of Kafka's clients, which ignore all others. */
public final class ClientProperties {
  private static final Set<String> KNOWN =
      Stream.of(
              AdminClientConfig.configNames(),
              ConsumerConfig.configNames(),
              ProducerConfig.configNames())
          .flatMap(Set::stream)
          .collect(Collectors.toUnmodifiableSet());

  private ClientProperties() {}

  /** A warning for each unknown name, which is shown with the prefix that the user gave it. */
  public static List<String> warnings(String prefix, Set<String> names) {
    return names.stream()
        .filter(name -> !KNOWN.contains(name) && !name.startsWith("config.providers"))
        .sorted()
        .map(name ->
            Printable.of(prefix + name)
                + " has no effect unless a plugin reads it: no Kafka client has this property")
        .toList();
  }
}
