package io.vicinal.server.chaos;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Rotates the encryption key as {@code docs/operations/encryption.md} says. The old key is kept
 * nowhere, so every later start shows that a node does without it.
 */
final class KeyRotation {
  private static final Duration PATIENCE = Duration.ofMinutes(4);
  private static final int KEY_BYTES = 32;

  private KeyRotation() {}

  /** Puts one new key into the key file of each node, which need not run. */
  static void handOut(List<ProcessMember> nodes, Random random) throws IOException {
    byte[] key = new byte[KEY_BYTES];
    random.nextBytes(key);
    for (ProcessMember node : nodes) {
      Files.createDirectories(node.keyFile().getParent());
      Path next = node.keyFile().resolveSibling("key.new");
      Files.writeString(next, HexFormat.of().formatHex(key));
      Files.move(next, node.keyFile(), StandardCopyOption.ATOMIC_MOVE);
    }
  }

  /** Returns when every node has logged that it needs only the new key. */
  static void rotate(List<ProcessMember> nodes, Random random) throws IOException {
    Map<ProcessMember, Long> logged = new HashMap<>();
    nodes.forEach(node -> logged.put(node, node.logLength()));
    handOut(nodes, random);
    logged.forEach((node, before) ->
        await("the new key on " + node)
            .atMost(PATIENCE)
            .until(() -> node.logFrom(before).contains("no other is needed to open it")));
  }
}
