package io.vicinal.flink;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DocumentKey;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorRecord;
import io.vicinal.testkit.FullRunSource;
import io.vicinal.testkit.MockEndpoint;
import io.vicinal.testkit.Sample;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.connector.source.util.ratelimit.RateLimiterStrategy;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.datagen.source.DataGeneratorSource;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.test.junit5.MiniClusterExtension;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Jobs that edit and delete documents at random, fail, and go on from their checkpoints. */
final class DocumentJobTest {
  @RegisterExtension static final MiniClusterExtension CLUSTER = SmallCluster.create();

  private static final int EDITS_PER_CHECKPOINT = 40;

  /** The edits at which the job is yet to fail. */
  private static final Set<Long> FAILURES = ConcurrentHashMap.newKeySet();

  private TestNode node;
  private MockEndpoint endpoint;
  private Path model;

  /** A version of a document; its title has the number of its paragraphs. None deletes it. */
  private record Edit(String doc, String title, List<Integer> paragraphs) {
    static Edit of(long seed, long number) {
      Random random = new Random(new SplittableRandom(seed + number).nextLong());
      String doc = "doc " + random.nextInt(12);
      List<Integer> paragraphs = random.ints(random.nextInt(7), 0, 100).boxed().toList();
      return new Edit(doc, number + " has " + paragraphs.size(), paragraphs);
    }

    Mutation whole() {
      return paragraphs.isEmpty()
          ? new Mutation.Delete(RecordId.of(doc))
          : Manuals.document(doc, title, Manuals.text(paragraphs.stream().mapToInt(n -> n)));
    }

    Mutation cut() {
      return paragraphs.isEmpty()
          ? Mutation.Replace.remove(Manuals.chunk(doc, 0, "", "").id())
          : Mutation.Replace.by(
              IntStream.range(0, paragraphs.size())
                  .mapToObj(i -> Manuals.chunk(doc, i, title, Manuals.paragraph(paragraphs.get(i))))
                  .toList());
    }
  }

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    node = TestNode.start(directory.resolve("node"));
    endpoint = MockEndpoint.start();
    model = endpoint.folder(directory.resolve("model"));
  }

  @AfterEach
  void stop() {
    endpoint.close();
    node.close();
  }

  private VicinalSinkBuilder<Long> sink(DeliveryGuarantee guarantee) {
    return VicinalSink.<Long>builder()
        .setUri(node.uri())
        .setCollection("manuals")
        .setEmbeddingModel(model.toString())
        .setBatchRows(5)
        .setDeliveryGuarantee(guarantee)
        .setTransactionalId("edits");
  }

  @ParameterizedTest
  @CsvSource("EXACTLY_ONCE,true")
  @FullRunSource({"AT_LEAST_ONCE,false", "AT_LEAST_ONCE,true", "EXACTLY_ONCE,false"})
  void endsLikeAFreshLoadAndNeverShowsTwoVersions(DeliveryGuarantee guarantee, boolean sinkChunks)
      throws Exception {
    long seed = Long.getLong("vicinal.seed", System.nanoTime());
    System.out.println("-Dvicinal.seed=" + seed);
    int edits = EDITS_PER_CHECKPOINT * Sample.of(3, 30);
    new Random(seed).longs(Sample.of(2, 10), 1, edits).forEach(FAILURES::add);
    node.create(new CollectionSpec("manuals", sinkChunks ? Manuals.SCHEMA : Manuals.UNCHUNKED, 2));
    StreamExecutionEnvironment env = restarting();
    env.fromSource(
            new DataGeneratorSource<>(
                number -> number,
                edits,
                RateLimiterStrategy.perCheckpoint(EDITS_PER_CHECKPOINT),
                Types.LONG),
            WatermarkStrategy.noWatermarks(),
            "edits")
        .setParallelism(1)
        .keyBy(number -> Edit.of(seed, number).doc())
        .filter(DocumentJobTest::failsOnce)
        .sinkTo(
            sink(guarantee)
                .setConverter(n -> sinkChunks ? Edit.of(seed, n).whole() : Edit.of(seed, n).cut())
                .build());

    CompletableFuture<?> job = env.executeAsync().getJobExecutionResult();
    while (!job.isDone()) {
      assertDocumentsAreWhole();
    }
    job.get();

    Map<String, Mutation> last = new HashMap<>();
    IntStream.range(0, edits)
        .mapToObj(number -> Edit.of(seed, number))
        .forEach(edit -> last.put(edit.doc(), edit.whole()));
    assertThat(FAILURES).isEmpty();
    Map<String, VectorRecord> fresh =
        new HashMap<>(Manuals.freshLoad(node, model, List.copyOf(last.values())));
    if (!sinkChunks) {
      // Chunks that were cut elsewhere have no digests.
      fresh.replaceAll((id, chunk) -> chunk.only(Set.copyOf(Manuals.UNCHUNKED.layout().order())));
    }
    assertThat(node.records("manuals")).isNotEmpty().isEqualTo(fresh);
  }

  private static StreamExecutionEnvironment restarting() {
    Configuration settings =
        Configuration.fromMap(
            Map.of(
                "restart-strategy.type", "fixed-delay",
                "restart-strategy.fixed-delay.attempts", "12",
                "restart-strategy.fixed-delay.delay", "10 ms"));
    return StreamExecutionEnvironment.getExecutionEnvironment(settings)
        .setParallelism(2)
        .enableCheckpointing(100);
  }

  private static boolean failsOnce(long number) {
    if (FAILURES.remove(number)) {
      throw new IllegalStateException("the test fails the job at edit " + number);
    }
    return true;
  }

  private void assertDocumentsAreWhole() {
    node.records("manuals").values().stream()
        .collect(
            Collectors.groupingBy(
                chunk -> DocumentKey.first(chunk.id()),
                Collectors.mapping(
                    chunk -> String.valueOf(chunk.attributes().get("title")), Collectors.toList())))
        .values()
        .forEach(titles -> {
          assertThat(titles).containsOnly(titles.get(0));
          assertThat(titles.get(0)).endsWith(" has " + titles.size());
        });
  }

  @Test
  void aPatchFailsAnExactlyOnceJobThoughItSkipsInvalidRows() {
    node.create(CollectionSpec.of("manuals", Manuals.SCHEMA));
    StreamExecutionEnvironment env = StreamExecutionEnvironment.getExecutionEnvironment();
    env.fromData(1L)
        .sinkTo(
            sink(DeliveryGuarantee.EXACTLY_ONCE)
                .setInvalidRecordHandler(InvalidRecordHandler.skip())
                .setConverter(n ->
                    new Mutation.Patch(
                        new VectorRecord(RecordId.of("a"), Map.of(), Map.of("title", "t"))))
                .build());

    assertThatThrownBy(env::execute).rootCause().hasMessageContaining("at-least-once");
  }
}
