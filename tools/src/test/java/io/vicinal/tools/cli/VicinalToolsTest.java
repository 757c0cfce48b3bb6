package io.vicinal.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.server.Node;
import io.vicinal.testkit.TestCertificate;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

/** The commands of this module behave like those of the node. */
class VicinalToolsTest {
  @ParameterizedTest
  @MethodSource("commands")
  void explainsEachCommandWithAnExample(String command) {
    Outcome help = Outcome.of((command + " --help").substring("vicinal ".length()).split(" ", -1));

    assertThat(help.code()).isZero();
    assertThat(help.out()).startsWith("Usage: " + command).contains("Example");
    assertThat(help.out().lines().filter(line -> line.startsWith("  vicinal "))).isNotEmpty();
    assertThat(help.out().lines()).allSatisfy(line -> assertThat(line.length()).isLessThan(101));
  }

  static Stream<String> commands() {
    return names(VicinalTools.commandLine())
        .filter(name ->
            name.matches(
                "vicinal (bench|import|export|collections verify|snapshot (im|ex)port).*"));
  }

  private static Stream<String> names(CommandLine command) {
    return Stream.concat(
        Stream.of(command.getCommandSpec().qualifiedName()),
        command.getSubcommands().values().stream().flatMap(VicinalToolsTest::names));
  }

  @Test
  void listsTheCommandsOfBothModules() {
    assertThat(Outcome.of("--help").out()).contains("  server ", "  bench ");
    assertThat(Outcome.of("help", "snapshot").out()).contains("  restore ", "  export ");
    assertThat(Outcome.of("help", "bench", "ann")).isEqualTo(Outcome.of("bench", "ann", "--help"));
  }

  @Test
  void exportsOverTlsWithAKey(@TempDir Path folder) throws IOException {
    String key = "0123456789abcdef".repeat(4);
    TestCertificate identity = TestCertificate.create(folder, "node");
    TestCertificate client = TestCertificate.create(folder, "client");
    try (Node node =
        LocalNode.start(
            folder.resolve("data"),
            "tls.certificate=" + identity.certificate(),
            "tls.key=" + identity.key(),
            "tls.client-authorities=" + client.certificate(),
            "access.admin-key-file=" + Files.writeString(folder.resolve("key"), key))) {
      String at =
          "--node=https://localhost:%d?authorities=%s&certificate=%s&key=%s"
              .formatted(
                  URI.create(node.restUri()).getPort(),
                  identity.certificate(),
                  client.certificate(),
                  client.key());
      String file = folder.resolve("c.parquet").toString();
      Outcome.of("collections", "create", "c", "--vector=v:2:cosine", at, "--api-key=" + key);

      assertThat(Outcome.of("snapshot", "export", "c", file, at, "--api-key=" + key).out())
          .startsWith("exported 0 records");
    }
  }
}
