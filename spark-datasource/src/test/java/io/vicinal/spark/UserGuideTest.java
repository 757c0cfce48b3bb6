package io.vicinal.spark;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.VectorField;
import io.vicinal.spark.connection.TableOption;
import io.vicinal.spark.join.NearestSettings;
import io.vicinal.spark.table.definition.TableProperties;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The tables of Spark's pages against the code. */
final class UserGuideTest {
  private static final Path GUIDE = Path.of("../docs/spark/tables.md");
  private static final Path REFERENCE = Path.of("../docs/reference/spark.md");

  @Test
  void listsEveryOptionWithItsDefault() throws IOException {
    Map<String, String> documented = table(REFERENCE, "option");
    Map<String, String> options = new LinkedHashMap<>();
    for (TableOption option : TableOption.values()) {
      options.put(option.key(), option.fallback().orElse(""));
    }
    assertThat(documented.keySet()).containsExactlyElementsOf(options.keySet());
    options.forEach((key, fallback) -> {
      if (!fallback.isEmpty()) {
        assertThat(documented).containsEntry(key, fallback);
      }
    });
    assertThat(table(REFERENCE, "session setting"))
        .containsExactly(
            Map.entry(NearestSettings.ENABLED, "true"),
            Map.entry(NearestSettings.TASKS, "[one for each slot](#number-of-tasks)"),
            Map.entry(NearestSettings.BLOCK, "64; 512 for IVF and HNSW"),
            Map.entry(NearestSettings.BROADCAST, "1024"),
            Map.entry(NearestSettings.RECALL_TARGET, "0.95"));
  }

  @Test
  void listsEveryProperty() throws IOException {
    CollectionSchema schema =
        new CollectionSchema(
            IdType.INT64, List.of(VectorField.of("COLUMN", 2, Metric.COSINE)), List.of());
    TreeSet<String> properties =
        new TreeSet<>(TableProperties.of(CollectionSpec.of("c", schema)).keySet());
    properties.add("attribute.COLUMN.type");
    properties.add("primary-key");
    properties.addAll(List.of("text.COLUMN.analyzer", "text.COLUMN.k1", "text.COLUMN.b"));
    properties.addAll(List.of("chunking.*", "expiry.*"));
    properties.add("text.COLUMN.normalization");
    properties.add("partition-key");
    properties.add("vector.COLUMN.index");
    properties.add("vector.COLUMN.nullable");
    properties.add("vector.COLUMN.precision");
    properties.add("vector.COLUMN.recall-target");
    properties.add("vector.COLUMN.sparse");
    Map<String, String> documented = table(GUIDE, "property");
    assertThat(documented.keySet()).containsExactlyInAnyOrderElementsOf(properties);
    TableProperties.of(CollectionSpec.of("c", schema))
        .forEach((key, value) -> {
          String fallback = documented.getOrDefault(key, "").replace("`", "");
          if (fallback.matches("[0-9.]+|cosine|auto")) {
            assertThat(fallback).as(key).isEqualTo(value);
          }
        });
  }

  /** First and last column of the table whose first heading is given. */
  private static Map<String, String> table(Path page, String heading) throws IOException {
    Map<String, String> rows = new LinkedHashMap<>();
    boolean inside = false;
    for (String line : Files.readAllLines(page)) {
      if (line.startsWith("| " + heading + " |")) {
        inside = true;
      } else if (!line.startsWith("|")) {
        inside = false;
      } else if (inside && line.startsWith("| `")) {
        List<String> cells = Arrays.stream(line.split("\\|", -1)).map(String::trim).toList();
        rows.put(cells.get(1).replace("`", ""), cells.get(cells.size() - 2));
      }
    }
    return rows;
  }
}
