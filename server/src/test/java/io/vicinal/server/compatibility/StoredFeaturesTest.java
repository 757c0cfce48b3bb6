package io.vicinal.server.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.server.cli.FakeS3;
import io.vicinal.testkit.Release;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Opens what releases stored with the features of format version 16; see {@code feature_data.py}
 * and {@code attachment_data.py} in {@code compatibility/record}.
 */
class StoredFeaturesTest {
  private final Path temporary;

  StoredFeaturesTest(@TempDir Path temporary) {
    this.temporary = temporary;
  }

  static List<Release> releases() {
    return Release.storing("features");
  }

  @ParameterizedTest
  @MethodSource("releases")
  void opensEveryCollectionAndSealsAndMergesIt(Release release) throws IOException {
    Path folder = release.unpack("features", temporary);
    try (ReleasedNode node = ReleasedNode.start(folder)) {
      assertHasTheRecords(node);
      for (String name : node.recordedNames()) {
        if (!name.contains("@")) {
          node.post("/v1/collections/" + name + "/flush", "");
          node.post("/v1/collections/" + name + "/compact", "");
        }
      }
    }
    try (ReleasedNode restarted = ReleasedNode.start(folder)) {
      assertHasTheRecords(restarted);
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void keepsWhatWasRemovedAwayAndWhatWasRetained(Release release) throws IOException {
    try (ReleasedNode node = ReleasedNode.start(release.unpack("features", temporary))) {
      assertThat(upsert(node, "removals", "'id': 1, 'attributes': {'ver': 5}")).isZero();
      assertThat(upsert(node, "removals", "'id': 2, 'attributes': {'ver': 5}")).isZero();
      assertThat(
              upsert(node, "documents", "'attributes': {'doc': 'removed', 'chunk': 1, 'ver': 5}"))
          .isZero();

      assertThat(
              upsert(node, "removals", "'id': 9, 'attributes': {'ends': '2001-01-01T00:00:00Z'}"))
          .isOne();
      Map<String, JsonNode> unexpired = node.recorded("removals");
      await().atMost(Duration.ofMinutes(2)).until(() -> node.scan("removals").equals(unexpired));

      node.post("/v1/dropped/dropped/undrop", "{}");
      assertThat(node.scan("dropped")).containsOnlyKeys("0", "1", "2");

      node.post("/v1/backups/evolved@monday/restore", "{\"collection\": \"copy\"}");
      assertThat(node.scan("copy")).isEqualTo(node.recorded("evolved@monday"));
      node.post("/v1/restore", "{\"snapshot\": \"evolved@first\", \"collection\": \"first\"}");
      assertThat(node.scan("first")).isEqualTo(node.recorded("evolved@first"));
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void servesAnAttachedDirectory(Release release) throws IOException {
    Path folder = release.unpack("attached", temporary);
    try (FakeS3 s3 = FakeS3.start()) {
      s3.upload(folder.resolve("bucket"));
      List<String> settings = new ArrayList<>(List.of("lake.locations=s3://bucket/p"));
      s3.settings(temporary.resolve("credentials")).stream()
          .filter(setting -> !setting.startsWith("backups.s3.uri"))
          .forEach(setting -> settings.add(setting.replaceFirst("backups", "lake")));

      try (ReleasedNode node = ReleasedNode.start(folder, settings.toArray(String[]::new))) {
        node.assertRespondsAsTheRelease();
      }
    }
  }

  private static void assertHasTheRecords(ReleasedNode node) {
    for (String name : node.recordedNames()) {
      assertThat(node.scan(name)).as(name).isEqualTo(node.recorded(name));
    }
    node.assertRespondsAsTheRelease();
  }

  /** Returns how many records the write has stored. */
  private static long upsert(ReleasedNode node, String collection, String fields) {
    String body = "{'records': [{'vectors': {'v': [0, 1]}, " + fields + "}]}";
    return node.post("/v1/collections/" + collection + "/records", body.replace('\'', '"'))
        .get("upserted")
        .asLong();
  }
}
