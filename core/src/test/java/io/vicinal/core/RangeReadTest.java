package io.vicinal.core;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.FieldStatistics;
import io.vicinal.api.HnswParameters;
import io.vicinal.api.ListType;
import io.vicinal.api.Metric;
import io.vicinal.api.Projection;
import io.vicinal.api.Quantization;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SearchMode;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SparseField;
import io.vicinal.api.SparseVector;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.core.encryption.Encryption;
import io.vicinal.core.encryption.TestKeys;
import io.vicinal.core.engine.StorageOptions;
import io.vicinal.core.engine.snapshot.DamageMark;
import io.vicinal.core.io.BlockChecksums;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.io.ForwardingDirectory;
import io.vicinal.core.io.MappedRegion;
import io.vicinal.core.io.ReadableFile;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.memory.MemoryPart;
import io.vicinal.testkit.FullRunSource;
import io.vicinal.testkit.Sample;
import io.vicinal.testkit.Seed;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Opens a segment whose files all have stored checksums, so that it is read by range. */
class RangeReadTest {
  /** So many that keys and norms, too, are large files. */
  private static final int COUNT = 33_000;

  private static final int DIMENSION = 16;
  private static final String SEGMENT = "collection-1/data/segment-1";
  private static final CollectionSchema SCHEMA =
      CollectionSchema.ofTable(
          List.of(
              new Attribute("id", ScalarType.INT64),
              new VectorField("v", DIMENSION, Metric.COSINE, HnswParameters.of(4, 16, 16))
                  .with(Quantization.of(Quantization.Scheme.SQ8))
                  .asNullable(),
              new SparseField("words"),
              new Attribute("text", ScalarType.STRING),
              new Attribute("tags", new ListType(ScalarType.STRING))),
          List.of("id"));

  private static final Map<Disk, List<Object>> ANSWERS = new EnumMap<>(Disk.class);

  private static final Map<Disk, Path> WRITTEN = new EnumMap<>(Disk.class);

  private final Path folder;
  private final MemoryBudget budget = MemoryBudget.ofHeap(256 << 20);

  enum Disk {
    PLAIN,
    ENCRYPTED
  }

  RangeReadTest(@TempDir Path folder) {
    this.folder = folder;
  }

  @BeforeAll
  static void write(@TempDir Path written) {
    for (Disk disk : List.of(Disk.PLAIN, Disk.ENCRYPTED).subList(0, Sample.of(1, 2))) {
      WRITTEN.put(disk, written.resolve(disk.name()));
      try (EmbeddedDatabase database =
          EmbeddedDatabase.open(written.resolve(disk.name()), options(disk))) {
        EmbeddedCollection books = database.createCollection(CollectionSpec.of("books", SCHEMA));
        books.upsert(IntStream.range(0, COUNT).mapToObj(RangeReadTest::book).toList());
        books.flush();
        ANSWERS.put(disk, ask(books));
      }
    }
  }

  @ParameterizedTest
  @CsvSource("PLAIN")
  @FullRunSource("ENCRYPTED")
  void opensByAFewBlocksAndThenHasEveryRecord(Disk disk) throws IOException {
    Path segment = copy(disk);
    Counting directory = new Counting(FileSystemDirectory.open(folder), new AtomicLong());

    try (EmbeddedDatabase database = EmbeddedDatabase.open(directory, budgeted(disk))) {
      EmbeddedCollection books = database.collection("books");

      assertThat(files(segment).stream().map(file -> file.getFileName().toString()))
          .contains(
              "rows.arrow.crc",
              "keys.idx.crc",
              "attributes.idx.crc",
              "v.hnsw.crc",
              "v.codes.crc",
              "v.norms.crc",
              "words.postings.crc");
      assertThat(statistics(books).triedRows()).isEqualTo(COUNT - COUNT / 1000);
      // An encrypted file is read in frames of 64 KiB.
      assertThat(directory.bytes.get()).isLessThan(disk == Disk.PLAIN ? 256 << 10 : 2 << 20);
      assertThat(budget.demand().floor()).isLessThan(4096);
      assertThat(ask(books)).isEqualTo(ANSWERS.get(disk));
      try (RecordCursor all = books.scan(ScanRequest.ALL)) {
        IntStream.range(0, COUNT).forEach(id -> assertThat(all.next()).isEqualTo(book(id)));
      }
    }
    assertThat(budget.used(MemoryPart.SEALED)).isZero();
  }

  @ParameterizedTest
  @CsvSource("PLAIN")
  @FullRunSource("ENCRYPTED")
  void anIndexComesToTheHeapOnlyAfterItsFirstSearch(Disk disk) throws IOException {
    copy(disk);
    try (EmbeddedDatabase database = EmbeddedDatabase.open(folder, budgeted(disk))) {
      EmbeddedCollection books = database.collection("books");
      books.engine().maintenance().balanceMemory();
      assertThat(vectorsOnHeap(books)).isZero();

      assertThat(ask(books)).isEqualTo(ANSWERS.get(disk));

      await().atMost(Duration.ofMinutes(2)).until(() -> vectorsOnHeap(books) > COUNT * DIMENSION);
      assertThat(ask(books)).isEqualTo(ANSWERS.get(disk));
    }
  }

  @ParameterizedTest
  @CsvSource("PLAIN")
  @FullRunSource("ENCRYPTED")
  void aFlippedBitInAnyBlockGivesAnErrorOrTheRightAnswer(Disk disk) throws IOException {
    Seed seed = Seed.ofRun();
    SplittableRandom random = seed.random();
    int refused = 0;
    for (Path file : files(copy(disk))) {
      int blocks = (int) ((Files.size(file) - 1) / BlockChecksums.BLOCK_BYTES + 1);
      int stride = Sample.of(1 + blocks / 2, 1);
      for (int block = random.nextInt(Math.min(blocks, stride)); block < blocks; block += stride) {
        long start = (long) block * BlockChecksums.BLOCK_BYTES;
        long at =
            random.nextLong(start, Math.min(Files.size(file), start + BlockChecksums.BLOCK_BYTES));
        flip(file, at);
        try (EmbeddedDatabase database = EmbeddedDatabase.open(folder, options(disk))) {
          assertThat(ask(database.collection("books")))
              .as("%s at %d, %s", file, at, seed)
              .isEqualTo(ANSWERS.get(disk));
        } catch (VicinalException e) {
          assertThat(e)
              .as("%s at %d, %s", file, at, seed)
              .hasMessageContaining(file.getFileName().toString());
          refused++;
        }
        flip(file, at);
        Files.deleteIfExists(folder.resolve(SEGMENT).resolveSibling(DamageMark.FILE));
      }
    }
    assertThat(refused).isPositive();
  }

  @ParameterizedTest
  @CsvSource("PLAIN")
  @FullRunSource("ENCRYPTED")
  void damageThatWasFoundKeepsTheCollectionClosedUntilTheFileIsBack(Disk disk) throws IOException {
    Path rows = copy(disk).resolve("rows.arrow");
    // Among the vectors of the first batch.
    long middle = Files.size(rows) / 16;
    flip(rows, middle);
    try (EmbeddedDatabase database = EmbeddedDatabase.open(folder, options(disk))) {
      EmbeddedCollection books = database.collection("books");
      assertRefused(ErrorCode.DAMAGED_FILE, () -> ask(books), rows.toString());
    }

    try (EmbeddedDatabase database = EmbeddedDatabase.open(folder, options(disk))) {
      assertRefused(ErrorCode.DAMAGED_FILE, () -> database.collection("books"), rows.toString());
    }

    flip(rows, middle);
    try (EmbeddedDatabase database = EmbeddedDatabase.open(folder, options(disk))) {
      assertThat(ask(database.collection("books"))).isEqualTo(ANSWERS.get(disk));
    }
    assertThat(folder.resolve(SEGMENT).resolveSibling(DamageMark.FILE)).doesNotExist();
  }

  @ParameterizedTest
  @CsvSource("PLAIN")
  @FullRunSource("ENCRYPTED")
  void aReaderGoesOnWhenAMergeDeletesFilesThatItHasNotTouched(Disk disk) throws IOException {
    Path segment = copy(disk);
    try (EmbeddedDatabase database = EmbeddedDatabase.open(folder, options(disk));
        RecordCursor before = database.collection("books").scan(ScanRequest.ALL)) {
      EmbeddedCollection books = database.collection("books");
      books.delete(IntStream.range(100, COUNT).mapToObj(RecordId::of).toList());
      books.flush();
      books.compact();
      for (Path file : Files.exists(segment) ? files(segment) : List.<Path>of()) {
        Files.deleteIfExists(file);
      }

      IntStream.range(0, COUNT).forEach(id -> assertThat(before.next()).isEqualTo(book(id)));
      assertThat(books.count(Optional.empty())).isEqualTo(100);
    }
  }

  /** Reads every column and every index. */
  private static List<Object> ask(EmbeddedCollection books) {
    List<Object> answers = new ArrayList<>();
    for (int id = 1; id < COUNT; id += 1999) {
      SearchRequest search =
          SearchRequest.nearest("v", vector(-id), 3).withEf(32).returning(Projection.of("text"));
      answers.add(books.search(search).neighbors());
      answers.add(books.search(SearchRequest.nearest("words", words(id), 3)).neighbors());
    }
    SearchRequest exact = SearchRequest.nearest("v", vector(-1), 3).in(SearchMode.EXACT);
    answers.add(books.search(exact).neighbors());
    answers.add(books.search(exact.where(FilterParser.parse("text LIKE '%7'"))).neighbors());
    answers.add(books.count(Optional.of(FilterParser.parse("ARRAY_CONTAINS(tags, 'tag-3')"))));
    answers.add(
        books.get(
            IntStream.range(0, COUNT / 97).mapToObj(i -> RecordId.of(97L * i)).toList(),
            Projection.ALL));
    int hash = 0;
    try (RecordCursor all = books.scan(ScanRequest.ALL)) {
      while (all.hasNext()) {
        hash = 31 * hash + all.next().hashCode();
      }
    }
    answers.add(hash);
    return answers;
  }

  private static FieldStatistics statistics(EmbeddedCollection books) {
    return Objects.requireNonNull(books.statistics().fields().get("v"));
  }

  private static long vectorsOnHeap(EmbeddedCollection books) {
    return statistics(books).memory().vectors();
  }

  private static VectorRecord book(int id) {
    return new VectorRecord(
            RecordId.of(id),
            id % 1000 == 0 ? Map.of() : Map.of("v", vector(id)),
            Map.of("text", "text-" + id, "tags", List.of("a", "tag-" + id % 10)))
        .withSparseVectors(Map.of("words", words(id)));
  }

  private static DenseVector vector(int seed) {
    SplittableRandom random = new SplittableRandom(seed);
    float[] vector = new float[DIMENSION];
    for (int i = 0; i < DIMENSION; i++) {
      vector[i] = random.nextFloat(-1, 1);
    }
    return DenseVector.of(vector);
  }

  private static SparseVector words(int id) {
    return SparseVector.of(
        new int[] {id % 7, 10 + id % 1000}, new float[] {1 + id % 13, 1 + id % 17});
  }

  private static DatabaseOptions options(Disk disk) {
    return DatabaseOptions.DEFAULT
        .withBuildThreads(1)
        .withEncryption(disk == Disk.PLAIN ? Encryption.NONE : TestKeys.under(1));
  }

  private DatabaseOptions budgeted(Disk disk) {
    return options(disk).withStorage(StorageOptions.within(budget));
  }

  /** Copies the database that was written, and returns the directory of its segment. */
  private Path copy(Disk disk) throws IOException {
    Path source = Objects.requireNonNull(WRITTEN.get(disk));
    try (Stream<Path> paths = Files.walk(source)) {
      for (Path path : paths.skip(1).toList()) {
        Files.copy(path, folder.resolve(source.relativize(path)));
      }
    }
    return folder.resolve(SEGMENT);
  }

  private static List<Path> files(Path segment) throws IOException {
    try (Stream<Path> files = Files.list(segment)) {
      return files.sorted().toList();
    }
  }

  private static void flip(Path path, long at) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      file.seek(at);
      int sound = file.read();
      file.seek(at);
      file.write(sound ^ 16);
    }
  }

  /** Counts the bytes that are read from segments. It maps nothing, so that it sees them all. */
  private static final class Counting extends ForwardingDirectory {
    final AtomicLong bytes;

    Counting(StorageDirectory directory, AtomicLong bytes) {
      super(directory);
      this.bytes = bytes;
    }

    @Override
    public StorageDirectory subdirectory(String name) {
      return new Counting(directory.subdirectory(name), bytes);
    }

    @Override
    public boolean mapsFiles() {
      return false;
    }

    @Override
    public ReadableFile open(String name) {
      ReadableFile file = directory.open(name);
      return !location().endsWith(SEGMENT)
          ? file
          : new ReadableFile() {
            @Override
            public String location() {
              return file.location();
            }

            @Override
            public long length() {
              return file.length();
            }

            @Override
            public void read(long position, ByteBuffer target) {
              bytes.addAndGet(target.remaining());
              file.read(position, target);
            }

            @Override
            public MappedRegion map(long position, long length) {
              return MappedRegion.copyOf(this, position, length);
            }

            @Override
            public void close() {
              file.close();
            }
          };
    }
  }
}
