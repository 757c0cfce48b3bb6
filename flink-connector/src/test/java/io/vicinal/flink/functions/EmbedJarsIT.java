package io.vicinal.flink.functions;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.flink.TestNode;
import io.vicinal.flink.trial.Jars;
import io.vicinal.testkit.QuickJvm;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.flink.table.api.EnvironmentSettings;
import org.apache.flink.table.api.TableEnvironment;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The function in a process that has Flink, the packaged jar, and the jars that its page names. */
@Tag("slow") // Starts Flink's planner in two processes.
final class EmbedJarsIT {
  private static final String OF_FLINK =
      "(flink|slf4j|logback|commons-(?!codec)|kryo|minlog|objenesis|reflectasm|javassist|lz4|snappy"
          + "|chill|snakeyaml-engine|async-profiler|icu4j).*\\.jar";

  @Test
  void saysWhichJarsItNeedsAndRunsWithThem(@TempDir Path folder)
      throws IOException, InterruptedException {
    try (TestNode node = TestNode.start(folder)) {
      List<Path> jars = new ArrayList<>(List.of(Jars.connector()));
      Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator, -1))
          .filter(entry -> new File(entry).getName().matches(OF_FLINK))
          .forEach(entry -> jars.add(Path.of(entry)));
      assertThat(query(jars, node)).contains("expected the jar of io.vicinal:vicinal-embedding");

      jars.addAll(Jars.embedder());
      assertThat(query(jars, node)).contains("+I[384]");
      assertThat(node.collection("texts").schema().layout().properties()).hasSize(1);
    }
  }

  private static String query(List<Path> jars, TestNode node)
      throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(
                QuickJvm.command(
                    "--add-opens=java.base/java.nio=ALL-UNNAMED",
                    "-cp",
                    Jars.classPath(jars, Jars.of(Query.class)),
                    Query.class.getName(),
                    node.uri()))
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    process.waitFor();
    return output;
  }

  /** The process; its argument is the address. */
  static final class Query {
    private Query() {}

    public static void main(String[] arguments) {
      TableEnvironment sql = TableEnvironment.create(EnvironmentSettings.inStreamingMode());
      sql.executeSql(
          "CREATE CATALOG vec WITH ('type' = 'vicinal', 'uri' = '" + arguments[0] + "')");
      sql.executeSql("USE CATALOG vec");
      sql.executeSql(
          "CREATE TABLE IF NOT EXISTS texts (id INT NOT NULL, v ARRAY<FLOAT>)"
              + " WITH ('vector.v.dimension' = '384')");
      sql.executeSql("SELECT CARDINALITY(embed(t, 'texts', 'v')) FROM (VALUES 'a', 'b') AS v(t)")
          .collect()
          .forEachRemaining(System.out::println);
    }
  }
}
