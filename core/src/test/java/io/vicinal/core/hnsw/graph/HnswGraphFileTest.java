package io.vicinal.core.hnsw.graph;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.HnswParameters;
import io.vicinal.api.Metric;
import io.vicinal.api.VectorField;
import io.vicinal.core.hnsw.HnswBuilder;
import io.vicinal.core.hnsw.HnswFixture;
import io.vicinal.core.hnsw.HnswIndex;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.GoldenFile;
import io.vicinal.core.vector.ClusteredVectors;
import io.vicinal.core.vector.IndexResult;
import io.vicinal.core.vector.SearchPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HnswGraphFileTest {
  private static final long SEED = 5;
  private static final UUID OWNER = UUID.fromString("00112233-4455-6677-8899-aabbccddeeff");
  private static final HnswParameters PARAMETERS = HnswParameters.of(4, 40, 40);
  private static final String FILE = "v.hnsw";

  private final FaultyDirectory directory = FaultyDirectory.create();

  @Test
  void aStoredIndexAnswersAsBefore() {
    float[][] base = ClusteredVectors.of(SEED, 12, 10).next(3000);
    HnswIndex original = HnswFixture.indexOf(PARAMETERS, Metric.COSINE, base);
    HnswFixture.writeGraph(original, directory, FILE, OWNER);
    HnswIndex loaded = read(Metric.COSINE, base);
    assertThat(loaded.parameters()).isEqualTo(PARAMETERS);
    HnswFixture.assertSound(loaded);
    assertSameAnswers(loaded, original);
  }

  @Test
  void anEmptyIndexIsStoredToo() {
    HnswFixture.writeGraph(
        HnswBuilder.create(Metric.DOT, 3, PARAMETERS, SEED, 0).index(), directory, FILE, OWNER);
    HnswIndex loaded = read(Metric.DOT, new float[0][3]);
    assertThat(loaded.search(new float[3], 1, 1, null).size()).isZero();
  }

  @Test
  void everyFlippedBitIsDamage() {
    float[][] base = ClusteredVectors.of(SEED, 2, 2).next(3);
    HnswFixture.writeGraph(
        HnswFixture.indexOf(PARAMETERS, Metric.EUCLIDEAN, base), directory, FILE, OWNER);
    byte[] intact = directory.bytes(FILE);
    for (int bit = 0; bit < intact.length * 8; bit++) {
      byte[] damaged = intact.clone();
      damaged[bit / 8] ^= (byte) (1 << (bit % 8));
      directory.overwrite(FILE, damaged);
      assertThatThrownBy(() -> read(Metric.EUCLIDEAN, base))
          .as("bit %d", bit)
          .isInstanceOf(DamagedFileException.class);
    }
  }

  /** A search once read the lists of other nodes, or failed behind the last. */
  @Test
  void aNeighbourThatIsNotOnTheLevelIsDamage() {
    float[][] base = ClusteredVectors.of(SEED, 4, 3).next(300);
    HnswIndex index = HnswFixture.indexOf(PARAMETERS, Metric.EUCLIDEAN, base);
    HnswGraph graph = index.graph();
    int entry = HnswGraph.entryNode(graph.entry());
    int low =
        IntStream.range(0, 300).filter(node -> graph.level(node) == 0).findAny().orElseThrow();
    graph.links(1).set(graph.row(entry, 1), 0, low);
    HnswFixture.writeGraph(index, directory, FILE, OWNER);
    assertThatThrownBy(() -> read(Metric.EUCLIDEAN, base))
        .isInstanceOf(DamagedFileException.class)
        .hasMessageContainingAll("node " + entry + "'s list 1", "node " + low + " of level 0");
  }

  /** Whoever looked for its copies would go round for ever. */
  @Test
  void aCopyThatANeighbourLeadsToIsDamage() {
    float[][] base = ClusteredVectors.of(SEED, 4, 3).next(300);
    Arrays.fill(base, 100, 200, base[0]);
    HnswIndex index = HnswFixture.indexOf(PARAMETERS, Metric.EUCLIDEAN, base);
    index.graph().links(0).set(7, 0, 150);
    HnswFixture.writeGraph(index, directory, FILE, OWNER);
    assertThatThrownBy(() -> read(Metric.EUCLIDEAN, base))
        .isInstanceOf(DamagedFileException.class)
        .hasMessageContainingAll("duplicate vectors", "node 150 in the row of node 7");
  }

  /** Its rows 0, 1, 3 and 5 are equal, and linked as others. */
  @Test
  void aFileOfTheFirstVersionIsRead() {
    directory.overwrite(FILE, GoldenFile.read("hnsw/v1/embedding.hnsw"));
    float[][] base = {{1, 0}, {1, 0}, {0, 1}, {1, 0}, {3, 4}, {1, 0}};
    HnswIndex index = read(Metric.EUCLIDEAN, base);
    HnswFixture.assertSound(index);
    assertThat(index.graph().hasCopies()).isFalse();
    for (int k : new int[] {1, 5, 6}) {
      assertThat(index.search(base[0], k, 6, null, SearchPlan.GRAPH_WALK).ordinals())
          .isEqualTo(index.exact().nearest(base[0], k, null).ordinals());
    }
  }

  @Test
  void aGraphOfOtherVectorsIsRefused() {
    float[][] base = ClusteredVectors.of(SEED, 2, 2).next(3);
    HnswFixture.writeGraph(
        HnswFixture.indexOf(PARAMETERS, Metric.EUCLIDEAN, base), directory, FILE, OWNER);
    assertThatThrownBy(() -> read(Metric.DOT, base)).hasMessageContaining("metric code 3, found 1");
    assertThatThrownBy(() -> read(Metric.EUCLIDEAN, base[0], base[1]))
        .hasMessageContaining("nodes 2, found 3");
    assertThatThrownBy(() -> read(Metric.EUCLIDEAN, new float[3][5]))
        .hasMessageContaining("dimension 5, found 2");
    assertThatThrownBy(
            () -> HnswFixture.open(directory, new UUID(0, 0), field(Metric.EUCLIDEAN, 2), base))
        .hasMessageContaining("owner");
  }

  @Test
  void thePageOfTheFormatShowsTheConstantsAndTheSmallestFile() throws IOException {
    String page = Files.readString(Path.of("..", "docs", "format", "hnsw.md"));
    Map<String, Integer> offsets =
        Map.ofEntries(
            Map.entry("nodes", HnswGraphFormat.NODES_OFFSET),
            Map.entry("upperRows", HnswGraphFormat.UPPER_ROWS_OFFSET),
            Map.entry("entryNode", HnswGraphFormat.ENTRY_NODE_OFFSET),
            Map.entry("entryLevel", HnswGraphFormat.ENTRY_LEVEL_OFFSET),
            Map.entry("m", HnswGraphFormat.M_OFFSET),
            Map.entry("efConstruction", HnswGraphFormat.EF_CONSTRUCTION_OFFSET),
            Map.entry("efSearch", HnswGraphFormat.EF_SEARCH_OFFSET),
            Map.entry("maxM", HnswGraphFormat.MAX_M_OFFSET),
            Map.entry("maxM0", HnswGraphFormat.MAX_M0_OFFSET),
            Map.entry("metric", HnswGraphFormat.METRIC_OFFSET),
            Map.entry("dimension", HnswGraphFormat.DIMENSION_OFFSET),
            Map.entry("reserved", HnswGraphFormat.RESERVED_OFFSET),
            Map.entry("levelMultiplier", HnswGraphFormat.LEVEL_MULTIPLIER_OFFSET),
            Map.entry("seed", HnswGraphFormat.SEED_OFFSET),
            Map.entry("tables", HnswGraphFormat.TABLES_OFFSET));
    List<String> lines = page.lines().toList();
    offsets.forEach((name, offset) ->
        assertThat(lines)
            .anyMatch(line ->
                line.startsWith("| " + offset + " |") && line.contains("| `" + name + "` |")));

    HnswFixture.writeGraph(
        HnswFixture.indexOf(HnswParameters.of(2, 8, 8), Metric.EUCLIDEAN, new float[] {1, 0}),
        directory,
        FILE,
        OWNER);
    assertThat(page).contains(hexDump(directory.bytes(FILE)));
  }

  private static String hexDump(byte[] bytes) {
    StringBuilder dump = new StringBuilder();
    HexFormat hex = HexFormat.ofDelimiter(" ");
    for (int at = 0; at < bytes.length; at += 16) {
      int end = Math.min(at + 16, bytes.length);
      dump.append(String.format(Locale.ROOT, "%04x  %s%n", at, hex.formatHex(bytes, at, end)));
    }
    return dump.toString();
  }

  private HnswIndex read(Metric metric, float[]... base) {
    int dimension = base.length == 0 ? 3 : base[0].length;
    return HnswFixture.open(directory, OWNER, field(metric, dimension), base);
  }

  private static VectorField field(Metric metric, int dimension) {
    return new VectorField("embedding", dimension, metric, PARAMETERS);
  }

  private static void assertSameAnswers(HnswIndex one, HnswIndex other) {
    for (float[] query : ClusteredVectors.of(SEED + 2, 12, 10).next(50)) {
      IndexResult a = one.search(query, 10, 20, null, SearchPlan.GRAPH_WALK);
      IndexResult b = other.search(query, 10, 20, null, SearchPlan.GRAPH_WALK);
      assertThat(a.ordinals()).isEqualTo(b.ordinals());
    }
  }
}
