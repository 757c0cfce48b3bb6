package io.vicinal.server.lake;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.IndexType;
import io.vicinal.api.Metric;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.core.DatabaseOptions;
import io.vicinal.core.EmbeddedDatabase;
import io.vicinal.core.bulk.SegmentBuilder;
import io.vicinal.core.directory.DeletionVector;
import io.vicinal.core.directory.DirectoryManifest;
import io.vicinal.core.directory.ShippedSegment;
import io.vicinal.core.directory.VersionId;
import io.vicinal.core.index.IndexRevision;
import io.vicinal.core.io.FileChecksum;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.segment.SegmentDescriptor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.roaringbitmap.RoaringBitmap;

/** Writes the versions of an index directory, as Spark does. */
public final class TestDirectory {
  private static final int DIMENSION = 16;

  private final Path root;
  private final CollectionSchema schema;
  private long version;

  /** A directory without a version. */
  public TestDirectory(Path root, CollectionSchema schema) {
    this.root = root;
    this.schema = schema;
  }

  /** The schema of {@link #book}. */
  public static CollectionSchema books(IndexType index) {
    return new CollectionSchema(
        IdType.INT64,
        List.of(VectorField.of("v", DIMENSION, Metric.EUCLIDEAN).with(index)),
        List.of(new Attribute("text", ScalarType.STRING), new Attribute("year", ScalarType.INT32)));
  }

  static DenseVector vector(int seed) {
    SplittableRandom random = new SplittableRandom(seed);
    float[] components = new float[DIMENSION];
    IntStream.range(0, DIMENSION).forEach(i -> components[i] = random.nextFloat());
    return DenseVector.of(components);
  }

  static VectorRecord book(int id) {
    return new VectorRecord(
        RecordId.of(id),
        Map.of("v", vector(id)),
        Map.of("text", "%04d".formatted(id).repeat(200), "year", id * 7 % 50));
  }

  /** The books of the ids {@code from} to {@code to − 1}. */
  public static List<VectorRecord> books(int from, int to) {
    return IntStream.range(from, to).mapToObj(TestDirectory::book).toList();
  }

  /** What a node takes as its location. */
  public String location() {
    return "file:" + root;
  }

  /** Writes a segment. An embedded database builds it, so that a large one is read by range. */
  public ShippedSegment segment(List<VectorRecord> records) {
    Path data = root.resolveSibling("scratch-" + UUID.randomUUID());
    try (EmbeddedDatabase database = EmbeddedDatabase.open(data, DatabaseOptions.DEFAULT)) {
      VectorCollection collection = database.createCollection(CollectionSpec.of("any", schema));
      collection.upsert(records);
      collection.flush();
    }
    String folder = VersionId.folder(UUID.randomUUID()) + "/" + UUID.randomUUID();
    Path target = root.resolve(folder);
    try (Stream<Path> files = Files.walk(data)) {
      String name = SegmentDescriptor.directory(SegmentBuilder.ID);
      Files.createDirectories(target.getParent());
      Files.move(files.filter(file -> file.endsWith(name)).findAny().orElseThrow(), target);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    StorageDirectory files = FileSystemDirectory.openReadOnly(target);
    long bytes = files.list().stream().mapToLong(files::length).sum();
    return ShippedSegment.of(
        folder, records.size(), bytes, FileChecksum.of(files, SegmentDescriptor.FILE));
  }

  /** A segment without some of its rows. */
  ShippedSegment without(ShippedSegment segment, int... rows) {
    return segment.with(
        DeletionVector.write(this::write, UUID.randomUUID(), RoaringBitmap.bitmapOf(rows)));
  }

  /** Publishes the next version, and returns its manifest. */
  public Path publish(ShippedSegment... segments) {
    return publishAs(++version, segments);
  }

  /** Publishes a version whose jobs will add indexes of a revision. */
  void publishWith(IndexRevision revision, ShippedSegment... segments) {
    DirectoryManifest manifest =
        new DirectoryManifest(CollectionSpec.of("directory", schema), List.of(segments));
    write(new VersionId(++version, UUID.randomUUID()).manifest(), manifest.with(revision).encode());
  }

  Path publishAs(long number, ShippedSegment... segments) {
    String name = new VersionId(number, UUID.randomUUID()).manifest();
    CollectionSpec spec = CollectionSpec.of("directory", schema);
    write(name, new DirectoryManifest(spec, List.of(segments)).encode());
    return root.resolve(name);
  }

  Path file(ShippedSegment segment, String name) {
    return root.resolve(segment.folder()).resolve(name);
  }

  private void write(String name, ByteBuffer content) {
    byte[] bytes = new byte[content.remaining()];
    content.duplicate().get(bytes);
    Path file = root.resolve(name);
    try {
      Files.createDirectories(file.getParent());
      Files.move(Files.write(root.resolve("draft"), bytes), file, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** For test_attach.py: two versions, of which the second has only other records. */
  public static void main(String[] arguments) {
    TestDirectory directory = new TestDirectory(Path.of(arguments[0]), books(IndexType.IVF));
    directory.publish(directory.segment(books(0, 5000)), directory.segment(books(5000, 10_000)));
    directory.publish(directory.segment(books(10_000, 15_000)));
  }
}
