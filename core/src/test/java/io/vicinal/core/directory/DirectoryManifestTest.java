package io.vicinal.core.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VectorField;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.core.index.IndexRevision;
import io.vicinal.core.io.FileChecksum;
import io.vicinal.core.log.LogPosition;
import io.vicinal.core.manifest.ChecksummedJson;
import io.vicinal.core.manifest.Manifest;
import io.vicinal.core.manifest.Manifest.ManifestSegment;
import io.vicinal.core.shared.JobFolder;
import io.vicinal.core.transaction.TransactionState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The manifest against docs/format/directory.md and its golden file. */
final class DirectoryManifestTest {

  private static final DirectoryManifest MANIFEST = manifest("segments-a/b");
  private static final DirectoryManifest APPENDED =
      new DirectoryManifest(
          MANIFEST.spec(),
          List.of(
              MANIFEST
                  .segments()
                  .get(0)
                  .with(new DeletionVector("segments-c/deletes-d", 3, 22, 0xbeef4567))),
          720,
          2);

  private static final DirectoryManifest SYNCED =
      new DirectoryManifest(
          APPENDED.spec(),
          List.of(APPENDED.segments().get(0).asSearchedByRange()),
          720,
          2,
          Map.of("source", "lake.db.docs", "source-commit-id", "7"));

  private static final ShippedSegment UPLOADED =
      ShippedSegment.of(
              new JobFolder(new UUID(0, 1), new UUID(0, 2)).path(),
              10,
              2000,
              new FileChecksum(300, 7))
          .with(new DeletionVector("version-5-c/deletes-0-3", 3, 22, 0xbeef4567));

  private static final DirectoryManifest SHARED = shared(UPLOADED);

  private static DirectoryManifest shared(ShippedSegment segment) {
    SchemaHistory first = SchemaHistory.of(MANIFEST.spec().schema());
    SchemaHistory schemas =
        first.with(first.current().after(List.of(new SchemaChange.Rename(List.of("v"), "w"))));
    return DirectoryManifest.of(
        MANIFEST.spec().withSchema(schemas.current().schema()),
        List.of(segment),
        new VersionOrigin(
            schemas,
            Set.of(new UUID(0, 4)),
            new VersionOrigin.State(new UUID(0, 3), new UUID(0, 5), 90, 17),
            new VersionOrigin.Times(
                Instant.ofEpochMilli(1000),
                Instant.ofEpochMilli(1500),
                Instant.ofEpochMilli(2000))));
  }

  @Test
  void writesAndReadsTheGoldenShardOfAVersion() throws IOException {
    ManifestSegment entry = new ManifestSegment(3, 10, new FileChecksum(301, 8), Optional.empty());
    ShardVersion shard =
        new ShardVersion(
            new Manifest(2, LogPosition.START, TransactionState.NONE, 1, 4, List.of(entry)),
            List.of(UPLOADED),
            17);
    Path file = Path.of("src/test/resources/golden/shared/v1/shard.json");
    ByteBuffer golden = ByteBuffer.wrap(Files.readAllBytes(file));

    assertThat(shard.encode()).isEqualTo(golden);
    assertThat(ShardVersion.decode(golden, "golden")).isEqualTo(shard);
  }

  @Test
  void onlyTheVersionOfASharedCollectionNamesTheFoldersOfItsStoreAndItNamesNoOthers() {
    assertThatThrownBy(() -> DirectoryManifest.decode(manifest(UPLOADED.folder()).encode(), "own"))
        .hasMessageContaining("a folder in the folder of a job");
    ByteBuffer shared = shared(MANIFEST.segments().get(0)).encode();
    assertThatThrownBy(() -> DirectoryManifest.decode(shared, "shared"))
        .hasMessageContaining("a folder in the folder of a job, found segments-a/b");
    assertThatThrownBy(() -> VersionFolder.directory("../keys"))
        .hasMessageContaining("'../keys' is not the name of a collection");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void writesAndReadsTheGoldenFile(int version) throws IOException {
    Path file = Path.of("src/test/resources/golden/directory/v" + version, "manifest.json");
    DirectoryManifest manifest = List.of(MANIFEST, APPENDED, SYNCED, SHARED).get(version - 1);

    ByteBuffer golden = ByteBuffer.wrap(Files.readAllBytes(file));

    assertThat(manifest.encode()).isEqualTo(golden);
    assertThat(DirectoryManifest.decode(golden, "golden")).isEqualTo(manifest);
  }

  @Test
  void hasTheFieldsOfItsPage() throws IOException {
    JsonNode json = ChecksummedJson.decode(SYNCED.with(IndexRevision.CELLS).encode(), "written");
    List<String> fields = new ArrayList<>();
    json.fieldNames().forEachRemaining(fields::add);
    json.path("segments").path(0).fieldNames().forEachRemaining(fields::add);

    assertThat(Files.readAllLines(Path.of("../docs/format/directory.md")))
        .filteredOn(line -> line.startsWith("| `"))
        .map(line -> line.substring(3, line.indexOf('`', 3)))
        .isEqualTo(fields);
  }

  @Test
  void refusesAFolderOutsideOfTheDirectory() {
    assertThatThrownBy(() -> DirectoryManifest.decode(manifest("../b").encode(), "foreign"))
        .hasMessageContaining("a folder in the folder of a job, found ../b");
  }

  @Test
  void theGreatestIsThatOfTheGreatestNumberAndThenOfTheJob() {
    VersionId greatest = new VersionId(10, new UUID(-1, 0));

    Stream<String> files =
        Stream.of(
            new VersionId(9, new UUID(-1, 1)).manifest(),
            greatest.manifest(),
            new VersionId(10, new UUID(1, 0)).manifest(),
            new VersionId(11, new UUID(1, 0)).manifest() + "._COPYING_");

    assertThat(files.map(VersionId::ofManifest).flatMap(Optional::stream).max(VersionId::compareTo))
        .contains(greatest);
  }

  private static DirectoryManifest manifest(String folder) {
    CollectionSchema schema =
        new CollectionSchema(IdType.INT64, List.of(VectorField.of("v", 2, Metric.DOT)), List.of());
    return new DirectoryManifest(
        new CollectionSpec("directory", schema, 3),
        List.of(new ShippedSegment(folder, 10, 2000, 300, 0xcafe0123, null, false)));
  }
}
