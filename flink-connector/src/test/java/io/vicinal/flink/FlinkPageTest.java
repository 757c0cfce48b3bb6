package io.vicinal.flink;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.client.Retries;
import io.vicinal.flink.table.VicinalTableFactory;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.description.HtmlFormatter;
import org.apache.flink.table.factories.Factory;
import org.junit.jupiter.api.Test;

/** Compares the pages about Flink with the code. */
final class FlinkPageTest {
  private static final Path PAGE = Path.of("../docs/flink/sink.md");
  private static final Path REFERENCE = Path.of("../docs/reference/flink.md");
  private static final Factory FACTORY = new VicinalTableFactory();

  /** Setters by the option that does the same; setters for which SQL has another form. */
  private static final Map<String, String> SETTERS =
      Map.ofEntries(
          Map.entry("uri", "setUri"),
          Map.entry("collection", "setCollection"),
          Map.entry("api-key", "setApiKey"),
          Map.entry("sink.buffer-flush.max-rows", "setBatchRows"),
          Map.entry("sink.buffer-flush.max-bytes", "setBatchBytes"),
          Map.entry("sink.buffer-flush.interval", "setFlushInterval"),
          Map.entry("sink.max-in-flight", "setMaxInFlight"),
          Map.entry("sink.retry-timeout", "setRetryTimeout"),
          Map.entry("sink.request-timeout", "setRequestTimeout"),
          Map.entry("sink.invalid-records", "setInvalidRecordHandler"),
          Map.entry("sink.create-collection", "setCreateCollection"),
          Map.entry("sink.on-replaced-collection", "setOnReplacedCollection"),
          Map.entry("sink.embedding-model", "setEmbeddingModel"),
          Map.entry("sink.vector-models", "setVectorModels"),
          Map.entry("sink.unavailable-value", "setUnavailableValue"),
          Map.entry("sink.schema-tag", "setSchemaTag"),
          Map.entry("sink.delivery-guarantee", "setDeliveryGuarantee"),
          Map.entry("sink.transactional-id", "setTransactionalId"),
          Map.entry("sink.transaction.timeout", "setTransactionTimeout"),
          Map.entry("sink.transaction.max-bytes", "setTransactionBytes"));

  private static final Map<String, String> SOURCE_SETTERS =
      Map.of(
          "scan.mode", "setChangelog",
          "scan.snapshot", "setSnapshot",
          "scan.startup.mode", "setChangelog",
          "scan.poll-interval", "setPollInterval",
          "scan.position-retention", "setPositionRetention",
          "scan.retry-timeout", "setRetryTimeout",
          "scan.request-timeout", "setRequestTimeout");

  private static List<ConfigOption<?>> options() {
    return Stream.concat(FACTORY.requiredOptions().stream(), FACTORY.optionalOptions().stream())
        .filter(option -> !option.key().startsWith("lookup.")) // on the page about searches
        .toList();
  }

  private static String row(ConfigOption<?> option) {
    String setter = SETTERS.getOrDefault(option.key(), SOURCE_SETTERS.get(option.key()));
    return "| `%s` | %s | %s | %s |"
        .formatted(
            option.key(),
            setter == null ? "" : "`" + setter + "`",
            defaultOf(option),
            descriptionOf(option));
  }

  /** Of Flink's own options the pages quote the first sentence. */
  private static String descriptionOf(ConfigOption<?> option) {
    String text = new HtmlFormatter().format(option.description());
    return option.key().endsWith(".parallelism") ? text.substring(0, text.indexOf('.') + 1) : text;
  }

  private static String defaultOf(ConfigOption<?> option) {
    if (FACTORY.requiredOptions().contains(option)) {
      return "required";
    }
    Object value = option.hasDefaultValue() ? option.defaultValue() : null;
    if (value instanceof Duration duration) {
      return duration.toDays() > 1 ? duration.toDays() + " d" : duration.toSeconds() + " s";
    }
    if (value instanceof String text) {
      return text;
    }
    return value == null ? "none" : value.toString().toLowerCase(Locale.ROOT);
  }

  @Test
  void everyOptionIsDescribedAsTheCodeHasIt() throws IOException {
    List<String> expected = new ArrayList<>();
    options().forEach(option -> expected.add(row(option)));
    List<String> found = new ArrayList<>(optionRows(PAGE));
    found.addAll(optionRows(PAGE.resolveSibling("source.md")));
    assertThat(found).containsExactlyInAnyOrderElementsOf(expected);
  }

  private static List<String> optionRows(Path page) throws IOException {
    return Files.readAllLines(page).stream()
        .dropWhile(line -> !line.startsWith("| SQL option"))
        .skip(2)
        .takeWhile(line -> line.startsWith("|"))
        .toList();
  }

  @Test
  void everySetterHasAnOption() {
    List<String> setters =
        Arrays.stream(VicinalSinkBuilder.class.getMethods())
            .map(Method::getName)
            .filter(name -> name.startsWith("set"))
            .toList();
    List<String> expected = new ArrayList<>(SETTERS.values());
    // In SQL, the table's columns are the converter, and the planner finds their schema.
    expected.addAll(List.of("setConverter", "setSchema"));
    assertThat(setters).containsExactlyInAnyOrderElementsOf(expected);
  }

  @Test
  void everyErrorThatIsTriedAgainIsListed() throws IOException {
    List<String> page = Files.readAllLines(REFERENCE);
    for (ErrorCode code : ErrorCode.values()) {
      boolean listed =
          page.stream()
              .anyMatch(line ->
                  line.startsWith("|")
                      && line.contains("`" + code + "`")
                      && line.contains("retries"));
      assertThat(listed)
          .as("%s is tried again", code)
          .isEqualTo(Retries.isRetryable(new VicinalException(code, "")));
    }
  }

  @Test
  void everyMetricIsDescribed() throws Exception {
    FakeTask task = new FakeTask();
    SinkMetrics unused = new SinkMetrics(task.metrics, () -> 0L, () -> 0L, () -> 0L);
    Set<String> names = task.metrics.names();
    assertThat(names).hasSize(10);
    assertThat(Files.readString(REFERENCE))
        .contains(names.stream().map(n -> "`" + n + "`").toList());
  }
}
