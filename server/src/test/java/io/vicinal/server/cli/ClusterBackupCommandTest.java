package io.vicinal.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.vicinal.server.TestNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterBackupCommandTest {
  private String at = "";

  @Test
  void bringsCollectionsAndKeysToANewNode(@TempDir Path data, @TempDir Path backups) {
    String key;
    try (TestNode node = TestNode.start(data.resolve("lost"), "backups.directory=" + backups)) {
      at = " --node=" + node.node().restUri();
      run("collections create books --vector=v:3:dot");
      run("alias set latest books");
      run("backup cluster create sunday");
      key = " --api-key=" + run("keys create ops --role=admin");
      String reader = " --api-key=" + run("keys create app --role=read" + key);
      assertThat(outcome("backup cluster create monday" + reader).err())
          .contains("admin for all collections");
      run("backup cluster create monday" + key);
      assertThat(run("backup prune books --keep-last=1" + key)).isEmpty();
      assertThat(run("backup cluster prune --keep-last=1" + key)).isEqualTo("deleted sunday");
    }
    assertThat(Outcome.of("check", backups.toString()).code()).isZero();
    try (TestNode node = TestNode.start(data.resolve("new"), "backups.directory=" + backups)) {
      at = " --node=" + node.node().restUri();
      assertThat(run("backup cluster list"))
          .startsWith("monday")
          .endsWith("collections [books]  keys [ops, app]");
      assertThat(run("backup cluster verify monday")).isEqualTo("monday is sound");
      assertThat(run("backup cluster restore monday --without-keys").lines())
          .containsExactly(
              "restored the collections [books]",
              "restored no API keys",
              "restored the aliases [latest]");
      // What the command line of release 0.1 can read.
      String again = "{'replace': true, 'keys': false}";
      assertThat(node.post("/v1/cluster/backups/monday/restore", again).json().fieldNames())
          .toIterable()
          .containsExactly("collections", "skippedKeys");
      assertThat(node.get("/v1/collections/books").status()).isEqualTo(200);

      assertThat(run("backup cluster restore monday --replace"))
          .contains("restored the API keys [ops, app]");

      assertThat(node.get("/v1/collections/books").status()).isEqualTo(401);
      run("backup cluster delete monday" + key);
      assertThat(run("backup list" + key)).isEmpty();
    }
  }

  @Test
  void restoresOnANodeThatKnowsNoDetails() throws IOException {
    HttpServer old =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    old.createContext(
        "/",
        call -> {
          try (call) {
            boolean refused =
                new String(call.getRequestBody().readAllBytes(), UTF_8).contains("details");
            String answer =
                refused
                    ? """
                    {"type": "about:blank", "title": "Bad Request", "status": 400,
                     "code": "INVALID_ARGUMENT", "detail": "body: unknown key 'details'"}
                    """
                    : "{\"collections\": [\"books\"], \"skippedKeys\": []}";
            call.getResponseHeaders()
                .add("Content-Type", refused ? "application/problem+json" : "application/json");
            call.sendResponseHeaders(refused ? 400 : 201, 0);
            call.getResponseBody().write(answer.getBytes(UTF_8));
          }
        });
    old.start();
    try {
      at = " --node=http://127.0.0.1:" + old.getAddress().getPort();
      assertThat(run("backup cluster restore monday"))
          .isEqualTo("restored the collections [books]");
    } finally {
      old.stop(0);
    }
  }

  private String run(String command) {
    Outcome outcome = outcome(command);
    assertThat(outcome.code()).as(outcome.err()).isZero();
    return outcome.out().strip();
  }

  private Outcome outcome(String command) {
    return Outcome.of((command + at).split(" ", -1));
  }
}
