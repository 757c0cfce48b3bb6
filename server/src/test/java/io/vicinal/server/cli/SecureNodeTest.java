package io.vicinal.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.server.TestNode;
import io.vicinal.server.cli.convention.ExitCodes;
import io.vicinal.testkit.TestCertificate;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command line and REST over TLS, with certificates on both sides. */
class SecureNodeTest {
  private static final String KEY = "0123456789abcdef".repeat(4);

  private final TestCertificate identity;
  private final TestCertificate client;
  private final TestNode node;

  SecureNodeTest(@TempDir Path folder) throws IOException {
    this.identity = TestCertificate.create(folder, "node");
    this.client = TestCertificate.create(folder, "client");
    this.node =
        TestNode.start(
            folder.resolve("data"),
            "tls.certificate=" + identity.certificate(),
            "tls.key=" + identity.key(),
            "tls.client-authorities=" + client.certificate(),
            "access.admin-key-file=" + Files.writeString(folder.resolve("key"), KEY));
  }

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void reachesANodeWithTheFilesThatItsAddressNames() {
    String address = address("https://localhost") + files();
    assertDone(run(address, "collections", "create", "c", "--vector", "v:2:cosine"));
    assertThat(run(address, "collections", "list").out().strip()).isEqualTo("c");
  }

  @Test
  void saysWhyThereIsNoConnection() {
    Outcome stranger = run(address("https://localhost"), "collections", "list");
    assertThat(stranger.code()).isEqualTo(ExitCodes.UNAVAILABLE);
    assertThat(stranger.err()).contains("no connection over TLS to https://localhost");
    // The certificate is for another name.
    Outcome misled = run(address("https://127.0.0.1") + files(), "collections", "list");
    assertThat(misled.code()).isEqualTo(ExitCodes.UNAVAILABLE);
    Outcome uncertified =
        run(
            address("https://localhost") + "?authorities=" + identity.certificate(),
            "collections",
            "list");
    assertThat(uncertified.code()).isNotEqualTo(ExitCodes.OK);
    Outcome plain = run("http://192.0.2.1:1", "collections", "list");
    assertThat(plain.err()).contains("would go there in clear text; expected https://");
  }

  private String address(String host) {
    return host + ":" + URI.create(node.node().restUri()).getPort();
  }

  private String files() {
    return "?authorities="
        + identity.certificate()
        + "&certificate="
        + client.certificate()
        + "&key="
        + client.key();
  }

  private static void assertDone(Outcome outcome) {
    assertThat(outcome.code()).as(outcome.err()).isEqualTo(ExitCodes.OK);
  }

  private static Outcome run(String address, String... command) {
    String[] all = new String[command.length + 4];
    System.arraycopy(command, 0, all, 0, command.length);
    System.arraycopy(new String[] {"--node", address, "--api-key", KEY}, 0, all, command.length, 4);
    return Outcome.of(all);
  }
}
