package io.vicinal.server.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.cluster.recover.ClusterRecovery;
import io.vicinal.core.encryption.Encryption;
import io.vicinal.server.TestNode;
import io.vicinal.testkit.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A recovery reads what the killed nodes of earlier releases left, and loses nothing of it. */
@Tag("slow") // It repeats StoredDataTest behind a recovery.
class RecoveredDataTest {

  @ParameterizedTest
  @MethodSource("io.vicinal.server.compatibility.StoredDataTest#directories")
  void theResultRespondsAsTheRelease(Release release, String name, @TempDir Path temporary)
      throws IOException {
    Path folder = release.unpack(name, temporary);
    Path survivor = Files.move(folder.resolve("data"), folder.resolve("survivor"));
    Encryption encryption =
        Files.exists(folder.resolve("key"))
            ? TestNode.configuration(survivor, "encryption.key=file:" + folder.resolve("key"))
                .keys()
                .resolve(Map.of())
            : Encryption.NONE;
    try (ClusterRecovery recovery =
        ClusterRecovery.plan(
            List.of(survivor),
            folder.resolve("data"),
            ShardedOptions.DEFAULT.withEncryption(encryption))) {
      List<String> report = new ArrayList<>(recovery.report());
      recovery.run(report::add);
      assertThat(report).noneMatch(line -> line.contains("MISSING"));
    }

    try (ReleasedNode node = ReleasedNode.start(folder)) {
      for (String each : node.recordedNames()) {
        assertThat(node.scan(each)).as(each).isEqualTo(node.recorded(each));
      }
      node.assertRespondsAsTheRelease();
    }
  }
}
