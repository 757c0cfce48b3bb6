package io.vicinal.core;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.MatchQuery;
import io.vicinal.api.Metric;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.TextAnalyzer;
import io.vicinal.api.TextField;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.testkit.QuickJvm;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A database in a Java runtime without {@code jdk.localedata}, as jlink makes one by default. */
final class TrimmedRuntimeTest {
  private static final CollectionSchema PLAIN =
      CollectionSchema.ofTable(
          List.of(
              new Attribute("id", ScalarType.INT64),
              VectorField.of("v", 2, Metric.COSINE),
              new Attribute("body", ScalarType.STRING)),
          List.of("id"));
  private static final TextField THAI = TextField.of("body", TextAnalyzer.THAI);

  @Test
  void refusesTheAnalyzerThaiAndLetsItBeReplaced(@TempDir Path folder) throws Exception {
    try (EmbeddedDatabase database = EmbeddedDatabase.open(folder, DatabaseOptions.DEFAULT)) {
      database.createCollection(CollectionSpec.of("earlier", PLAIN.withTextField(THAI)));
    }
    List<String> command =
        QuickJvm.command(
            "--limit-modules=java.se,jdk.management,jdk.unsupported",
            "--add-opens=java.base/java.nio=ALL-UNNAMED",
            "-cp",
            System.getProperty("java.class.path"),
            TrimmedRuntimeTest.class.getName(),
            folder.toString());
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);

    assertThat(process.waitFor()).as(output).isZero();
    assertThat(output)
        .contains(
            "create: INVALID_CONFIGURATION",
            "alter: INVALID_CONFIGURATION",
            "search: INVALID_CONFIGURATION",
            "jdk.localedata",
            "search by trigrams: done");
  }

  /** Runs in the other process. */
  public static void main(String[] arguments) {
    try (EmbeddedDatabase database =
        EmbeddedDatabase.open(Path.of(arguments[0]), DatabaseOptions.DEFAULT)) {
      CollectionSpec thai = CollectionSpec.of("thai", PLAIN.withTextField(THAI));
      Runnable search =
          () ->
              database
                  .collection("earlier")
                  .search(SearchRequest.nearest("body", MatchQuery.of("ภาษา"), 1));
      database.createCollection(CollectionSpec.of("plain", PLAIN));

      report("create", () -> database.createCollection(thai));
      report("alter", () -> database.alterCollection("plain", old -> old.withTextField(THAI)));
      report("search", search);
      database.alterCollection(
          "earlier", old -> old.withTextField(TextField.of("body", TextAnalyzer.TRIGRAM)));
      report("search by trigrams", search);
    }
  }

  private static void report(String step, Runnable call) {
    try {
      call.run();
      System.out.println(step + ": done");
    } catch (VicinalException e) {
      System.out.println(step + ": " + e.code() + " " + e.getMessage());
    }
  }
}
