package io.vicinal.flink.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.client.RemoteCollection;
import io.vicinal.core.DatabaseOptions;
import io.vicinal.core.EmbeddedDatabase;
import io.vicinal.core.bulk.SegmentBuilder;
import io.vicinal.core.directory.DirectoryManifest;
import io.vicinal.core.directory.ShippedSegment;
import io.vicinal.core.directory.VersionId;
import io.vicinal.core.io.FileChecksum;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.segment.SegmentDescriptor;
import io.vicinal.flink.SmallCluster;
import io.vicinal.flink.TestNode;
import io.vicinal.flink.connection.Patience;
import io.vicinal.flink.connection.Target;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.flink.table.api.EnvironmentSettings;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.test.junit5.MiniClusterExtension;
import org.apache.flink.types.Row;
import org.apache.flink.util.CollectionUtil;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Scans of collections that serve a directory, and so have no snapshots. */
final class AttachedScanTest {
  @RegisterExtension static final MiniClusterExtension CLUSTER = SmallCluster.create();

  private static final CollectionSpec SPEC =
      CollectionSpec.of(
          "any",
          new CollectionSchema(
              IdType.INT64, List.of(VectorField.of("v", 2, Metric.EUCLIDEAN)), List.of()));

  private static Path folder;
  private static TestNode node;

  @BeforeAll
  static void start(@TempDir Path temporary) {
    folder = temporary;
    node = TestNode.start(folder.resolve("node"));
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Test
  @Tag("slow") // resumesOnlyTheVersionThatItHasBegun plans and reads such a scan without a job.
  void sqlScansTheLatestVersionAndRefusesAChangelogOrASnapshot() throws IOException {
    attach("books");
    publish("books", 2, 4, 5, 6);

    assertThat(select("", "SELECT id FROM books"))
        .containsExactlyInAnyOrder(Row.of(4L), Row.of(5L), Row.of(6L));
    assertThat(select("", "SELECT id FROM books WHERE id > 5")).containsExactly(Row.of(6L));
    for (String option : List.of(", 'scan.mode' = 'changelog'", ", 'scan.snapshot' = '1'")) {
      assertThatThrownBy(() -> select(option, "SELECT id FROM books"))
          .hasStackTraceContaining("Scan it without scan.mode and scan.snapshot");
    }
  }

  @Test
  void resumesOnlyTheVersionThatItHasBegun() throws IOException {
    RemoteCollection attached = attach("moving");
    SourceOptions options =
        new SourceOptions(
            Target.of(node.uri(), null, "moving", null),
            Patience.DEFAULT,
            new Reading.Scan(null, null, null),
            Projection.Kind.ALL,
            List.of(),
            Duration.ofHours(1));
    VicinalSplit fresh = new Follower(options, "test").plan(attached, 2).splits().get(0);
    VicinalSplit begun = fresh.copy();
    begun.emitted().add(RecordId.of(1));

    assertThat(firstIds(options, begun, attached)).containsExactly(RecordId.of(2));
    assertThatThrownBy(() -> firstIds(options, begun, attach("another")))
        .hasMessageContaining("version 1 of the attached directory");
    publish("moving", 2, 1, 3);
    assertThatThrownBy(() -> firstIds(options, begun, attached))
        .hasMessageContainingAll("version 1 of the attached directory", "without state");
    assertThat(firstIds(options, fresh, attached)).containsExactly(RecordId.of(1), RecordId.of(3));
  }

  private static List<RecordId> firstIds(
      SourceOptions options, VicinalSplit split, RemoteCollection collection) {
    try (SplitFetch fetch = new SplitFetch(options, split)) {
      return fetch.next(collection, SPEC.schema()).stream()
          .map(each -> each.record().id())
          .toList();
    }
  }

  private static List<Row> select(String options, String query) {
    TableEnvironment sql = TableEnvironment.create(EnvironmentSettings.inStreamingMode());
    sql.getConfig().set("parallelism.default", "2");
    sql.executeSql(
        """
        CREATE TABLE books (id BIGINT, PRIMARY KEY (id) NOT ENFORCED)
        WITH ('connector' = 'vicinal', 'uri' = '%s', 'collection' = 'books' %s)\
        """
            .formatted(node.uri(), options));
    return CollectionUtil.iteratorToList(sql.executeSql(query).collect());
  }

  private static RemoteCollection attach(String name) throws IOException {
    publish(name, 1, 1, 2);
    return node.database().attachCollection(name, "file:" + folder.resolve(name));
  }

  /** Writes a version of one segment, as Spark does. */
  private static void publish(String name, long version, long... ids) throws IOException {
    Path scratch = folder.resolve(name + version);
    try (EmbeddedDatabase database = EmbeddedDatabase.open(scratch, DatabaseOptions.DEFAULT)) {
      VectorCollection collection = database.createCollection(SPEC);
      collection.upsert(
          LongStream.of(ids)
              .mapToObj(id -> VectorRecord.of(RecordId.of(id), "v", DenseVector.of(1, 2)))
              .toList());
      collection.flush();
    }
    Path root = folder.resolve(name);
    String segment = VersionId.folder(UUID.randomUUID()) + "/" + UUID.randomUUID();
    Files.createDirectories(root.resolve(segment).getParent());
    try (Stream<Path> files = Files.walk(scratch)) {
      String built = SegmentDescriptor.directory(SegmentBuilder.ID);
      Files.move(
          files.filter(file -> file.endsWith(built)).findAny().orElseThrow(),
          root.resolve(segment));
    }
    StorageDirectory files = FileSystemDirectory.openReadOnly(root.resolve(segment));
    long bytes = files.list().stream().mapToLong(files::length).sum();
    FileChecksum descriptor = FileChecksum.of(files, SegmentDescriptor.FILE);
    ByteBuffer manifest =
        new DirectoryManifest(
                SPEC, List.of(ShippedSegment.of(segment, ids.length, bytes, descriptor)))
            .encode();
    byte[] content = new byte[manifest.remaining()];
    manifest.get(content);
    Files.move(
        Files.write(root.resolve("draft"), content),
        root.resolve(new VersionId(version, UUID.randomUUID()).manifest()));
  }
}
