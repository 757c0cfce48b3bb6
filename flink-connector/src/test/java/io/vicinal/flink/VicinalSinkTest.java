package io.vicinal.flink;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.IdType;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.TypeText;
import io.vicinal.api.VectorRecord;
import io.vicinal.client.RemoteCollection;
import io.vicinal.flink.batch.Batching;
import io.vicinal.flink.connection.CollectionWatch;
import io.vicinal.flink.connection.KnownCollection;
import io.vicinal.flink.connection.Patience;
import io.vicinal.flink.connection.RenameWatch;
import io.vicinal.flink.connection.RetryingClient;
import io.vicinal.flink.connection.Target;
import io.vicinal.flink.kafka.KafkaMessages;
import io.vicinal.formats.Message;
import io.vicinal.formats.MessageFormat;
import io.vicinal.testkit.FullRunSource;
import io.vicinal.testkit.TestPorts;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.runtime.execution.SuppressRestartsException;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.test.junit5.MiniClusterExtension;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The sink in a MiniCluster, against a node in the same process. {@link VicinalSinkIT} has what
 * happens when one of them fails.
 */
final class VicinalSinkTest {
  @RegisterExtension static final MiniClusterExtension CLUSTER = SmallCluster.create();

  private static final Attribute LATER = new Attribute("later", ScalarType.DATE);

  private TestNode node;

  @BeforeEach
  void startNode(@TempDir Path directory) {
    node = TestNode.start(directory);
  }

  @AfterEach
  void stopNode() {
    node.close();
  }

  @Test
  void aRestoredSinkKeepsItsSchemaFromTheFirstRenameOnUnlessItsTagChanges() {
    Attribute required = new Attribute("n", ScalarType.INT32, false);
    CollectionSchema schema =
        new CollectionSchema(IdType.INT64, KeyedChanges.SCHEMA.vectorFields(), List.of(required));
    UUID uuid = node.create(CollectionSpec.of("evolving", schema)).knownUuid().orElseThrow();
    Stream.of(
            new SchemaChange.Add(new Attribute("added", ScalarType.INT32)),
            new SchemaChange.MakeNullable("n"),
            new SchemaChange.Rename("n", "m"))
        .forEach(change -> node.database().updateSchema("evolving", List.of(change)));
    Target target = Target.of(node.uri(), null, "evolving", null);
    List<KnownCollection> state =
        List.of(new KnownCollection("evolving", uuid, OptionalInt.of(0), "same"));

    assertThat(List.of("same", "other"))
        .map(tag -> new CollectionWatch(target, state, CollectionWatch.Reaction.FAIL, tag))
        .map(watch -> watch.inWriterSchema(node.collection("evolving")).schemaId())
        .containsExactly(2, 3);
  }

  @Test
  void aSinkThatRestartsWithoutStateTakesItsDeclaredSchemaOrStopsAtAMovedName() {
    RemoteCollection first = node.create(CollectionSpec.of("points", KeyedChanges.SCHEMA));
    Attribute again = new Attribute("version", ScalarType.INT64);
    Function<Optional<String>, Map<List<String>, Integer>> restart =
        schema -> {
          Target target = Target.of(node.uri(), null, "points", null);
          return new Resumption(OnReplacedCollection.FAIL, "", schema.orElse(null))
              .watch(target, List.of(), true, Optional.empty())
              .inWriterSchema(node.collection("points"))
              .columnIds();
        };
    String declared = first.knownUuid().orElseThrow() + ":0";

    node.database()
        .updateSchema(
            "points", List.of(new SchemaChange.Drop("version"), new SchemaChange.Add(again)));
    assertThat(restart.apply(Optional.empty())).isEqualTo(first.reopen().columnIds());
    node.database()
        .updateSchema(
            "points",
            List.of(new SchemaChange.Rename("version", "old"), new SchemaChange.Add(again)));

    assertThat(restart.apply(Optional.of(declared))).isEqualTo(first.columnIds());
    assertThatThrownBy(() -> restart.apply(Optional.empty()))
        .hasStackTraceContaining("which column 'version'")
        .hasStackTraceContaining("in schema 1. Submit the job again");
  }

  @Test
  void aRestoredSinkDoesNotTakeAColumnWhoseNameIsAnothersByNow() {
    UUID uuid = createWithStructs();
    SchemaChange add = new SchemaChange.Add(new Attribute("c", ScalarType.INT32));
    Stream.of(add, new SchemaChange.Drop("c"), add).forEach(this::alter);
    Target target = Target.of(node.uri(), null, "points", null);
    List<KnownCollection> state =
        List.of(new KnownCollection("points", uuid, OptionalInt.of(0), ""));

    CollectionWatch watch = new CollectionWatch(target, state, CollectionWatch.Reaction.FAIL, "");

    assertThat(watch.inWriterSchema(node.collection("points")).columnIds())
        .containsAllEntriesOf(node.collection("points").atSchema(0).columnIds())
        .doesNotContainValue(node.collection("points").atSchema(1).columnIds().get(List.of("c")));
  }

  private UUID createWithStructs() {
    List<Attribute> columns =
        List.of(
            new Attribute("a", ScalarType.INT32),
            new Attribute("b", ScalarType.INT32),
            new Attribute("r", TypeText.parse("list<struct<x: int32>>")));
    CollectionSchema schema =
        new CollectionSchema(IdType.INT64, KeyedChanges.SCHEMA.vectorFields(), columns);
    return node.create(CollectionSpec.of("points", schema)).knownUuid().orElseThrow();
  }

  private void alter(SchemaChange... changes) {
    node.database().updateSchema("points", List.of(changes));
  }

  @ParameterizedTest
  @ValueSource(ints = 0)
  @FullRunSource("2")
  void aMessageMayHaveAnyNameThatAColumnHasHad(int schemaOfJob) throws Exception {
    UUID uuid = createWithStructs();
    alter(new SchemaChange.Rename("a", "between"), new SchemaChange.Rename(List.of("r", "x"), "y"));
    alter(new SchemaChange.Drop("b"), new SchemaChange.Rename("between", "b"));

    writeMessages(
        uuid,
        schemaOfJob,
        "'id': 1, 'a': 7, 'r': [{'x': 8}]",
        "'id': 2, 'BETWEEN': 7, 'other': 0, 'r': [{'y': 8}]",
        "'id': 3, 'b': 7, 'r': [{'x': 8, 'y': 8}]",
        "'id': 4, 'a': null, 'b': 7, 'r': [{'Y': 8}]");

    assertThat(node.records("points").values())
        .hasSize(4)
        .extracting(VectorRecord::attributes)
        .containsOnly(Map.of("b", 7, "r", List.of(Map.of("y", 8))));
  }

  @Test
  void aRowThatLostTheNewNameOfAColumnBeforeTheWatchKnewItFailsTheCheckpoint() throws Exception {
    createWithStructs();
    Target target = Target.of(node.uri(), null, "points", null);
    RenameWatch renames = new RenameWatch(target);
    CollectionWatch watch =
        new Resumption(OnReplacedCollection.FAIL, "", null)
            .watch(target, List.of(), false, Optional.of(renames));
    watch.inWriterSchema(node.collection("points"));
    try (RetryingClient calls = new RetryingClient(target, Patience.DEFAULT)) {
      alter(new SchemaChange.Rename("a", "both"));
      renames.unknownAmong(Map.of("a", 1, "both", 1, "other", 1));
      watch.requireNoLostFields(calls);
      assertThat(renames.byParent()).isEqualTo(Map.of(List.of(), Map.of("both", "a")));

      alter(new SchemaChange.Rename("b", "new"));
      renames.unknownAmong(Map.of("a", 1, "new", 1));
      assertThatThrownBy(() -> watch.requireNoLostFields(calls))
          .hasMessageContainingAll("field 'new'", "name of 'b'", "restart");

      alter(new SchemaChange.Add(new Attribute("b", ScalarType.INT32)));
      assertThatThrownBy(() -> watch.requireNoLostFields(calls))
          .hasStackTraceContaining("a new column has taken that name");
    }
  }

  @Test
  void aNameThatPassesToAnotherColumnStopsTheJobOnlyIfRowsCameMeanwhile() throws Exception {
    createWithStructs();
    Target target = Target.of(node.uri(), null, "points", null);
    RenameWatch renames = new RenameWatch(target);
    CollectionWatch watch =
        new Resumption(OnReplacedCollection.FAIL, "", null)
            .watch(target, List.of(), false, Optional.of(renames));
    watch.inWriterSchema(node.collection("points"));
    try (RetryingClient calls = new RetryingClient(target, Patience.DEFAULT)) {
      assertThat(renames.byParent()).isEmpty();
      watch.requireNoLostFields(calls);

      swapNames();
      watch.inWriterSchema(node.collection("points"));
      assertThat(renames.byParent().get(List.of())).containsEntry("a", "b").containsEntry("b", "a");
      watch.requireNoLostFields(calls);

      assertThat(renames.byParent()).isNotEmpty();
      swapNames();
      assertThatThrownBy(() -> watch.requireNoLostFields(calls))
          .isInstanceOf(SuppressRestartsException.class)
          .hasStackTraceContaining("that name passed to another column");
    }
  }

  private void swapNames() {
    alter(
        new SchemaChange.Rename("a", "between"),
        new SchemaChange.Rename("b", "a"),
        new SchemaChange.Rename("between", "b"));
  }

  private void writeMessages(UUID uuid, int schemaId, String... rows) throws Exception {
    MessageFormat format = MessageFormat.of(Map.of("unknown-fields", "ignore", "id-field", "id"));

    StreamExecutionEnvironment env = StreamExecutionEnvironment.getExecutionEnvironment();
    env.setParallelism(1);
    env.fromData(rows)
        .map(fields -> "{'v': [1, 2], %s}".formatted(fields).replace('\'', '"'))
        .map(text -> new Message("docs", 0, 0, null, text.getBytes(StandardCharsets.UTF_8)))
        .returns(KafkaMessages.deserializer().getProducedType())
        .sinkTo(
            VicinalSink.<Message>builder()
                .setUri(node.uri())
                .setCollection("points")
                .setSchema(uuid, schemaId)
                .setConverter(KafkaMessages.converter(format))
                .build());
    env.execute();
  }

  @Test
  @Tag("slow") // VicinalSinkIT expects the same of a job that fails on the way.
  void writesTheLastChangeOfEachKey() throws Exception {
    node.create(CollectionSpec.of("points", KeyedChanges.SCHEMA));
    KeyedChanges.job(10_000, 100, KeyedChanges.sink(node.uri(), 100).setBatchRows(64), n -> n)
        .execute();
    assertThat(KeyedChanges.versions(node)).isEqualTo(KeyedChanges.lastChanges(10_000, 100));
  }

  @Test
  void keepsTheOrderOfAKeyWhenPatchesBeginInMidStream() throws Exception {
    node.create(CollectionSpec.of("points", KeyedChanges.SCHEMA));
    VicinalSinkBuilder<Long> sink =
        KeyedChanges.sink(node.uri(), 10)
            .setBatchRows(8)
            .setConverter(n -> {
              VectorRecord record =
                  new VectorRecord(RecordId.of(n % 10), Map.of(), Map.of("version", n));
              return n <= 90 ? KeyedChanges.change(n, 10) : new Mutation.Patch(record);
            });

    KeyedChanges.job(100, 10, sink, n -> n).execute();

    // Change 84 has deleted key 4, which a patch does not bring back.
    assertThat(KeyedChanges.versions(node).values())
        .containsExactly(100L, 91L, 92L, 93L, 95L, 96L, 97L, 98L, 99L);
    assertThat(node.records("points").values())
        .extracting(VectorRecord::vectors)
        .contains(Map.of("v", DenseVector.of(81, 1)));
  }

  @Test
  void aLateChangeDoesNotReviveWhatWasDeletedWithAVersion() throws Exception {
    CollectionSchema schema =
        KeyedChanges.SCHEMA.withVersionField("version").withTombstoneRetention(Duration.ofDays(1));
    node.create(CollectionSpec.of("points", schema));
    VicinalSinkBuilder<Long> sink =
        KeyedChanges.sink(node.uri(), 2)
            .setConverter(
                n -> n == 3 ? Mutation.Delete.at(RecordId.of(1), 5) : KeyedChanges.change(n, 2));

    KeyedChanges.job(6, 2, sink, n -> n).execute();

    assertThat(KeyedChanges.versions(node)).isEqualTo(Map.of("0", 6L));
  }

  @Test
  @Tag("slow") // aLateChangeDoesNotReviveWhatWasDeletedWithAVersion also has a late version.
  void leavesLateVersionsWithoutEffectWhereAFieldDecides() throws Exception {
    node.create(CollectionSpec.of("points", KeyedChanges.SCHEMA.withVersionField("version")));
    VicinalSinkBuilder<Long> backwards =
        KeyedChanges.sink(node.uri(), 3).setConverter(n -> KeyedChanges.change(7 - n, 3));

    KeyedChanges.job(6, 3, backwards, n -> n).execute();

    assertThat(KeyedChanges.versions(node)).isEqualTo(KeyedChanges.lastChanges(6, 3));
  }

  @Test
  @Tag("slow") // followsItsAliasOnlyToACollectionOfTheSameModel also follows an alias.
  void followsItsAliasWithOneWarning() throws Exception {
    node.create(CollectionSpec.of("old", KeyedChanges.SCHEMA));
    node.create(CollectionSpec.of("new", KeyedChanges.SCHEMA));
    node.setAlias("current", "old");
    VicinalSink<Long> sink = KeyedChanges.sink(node.uri(), 100).setCollection("current").build();
    SinkOptions options = new SinkOptions(sink.target(), Batching.DEFAULT, Patience.DEFAULT);
    TaskServices task = new FakeTask().services();
    CollectionWatch watch =
        new CollectionWatch(sink.target(), List.of(), CollectionWatch.Reaction.WARN, "");
    try (Warnings warnings = Warnings.of(CollectionWatch.class.getName());
        MutationWriter<Long> writer =
            sink.open(
                task,
                watch,
                memory -> new FlightTransport(options, task.writer(), watch, memory))) {
      writer.write(1L, MutationWriterTest.CONTEXT);
      writer.flush(false);
      node.setAlias("current", "new");
      watch.check(node.collection("current"));
      writer.write(2L, MutationWriterTest.CONTEXT);
      writer.flush(false);

      assertThat(warnings.containing("'current'")).hasSize(1);
    }
    assertThat(node.records("old")).containsOnlyKeys("1");
    assertThat(node.records("new")).containsOnlyKeys("2");
  }

  @Test
  void followsItsAliasOnlyToACollectionOfTheSameModel() throws Exception {
    Map.of("old", "mini", "same", "mini", "other", "e5")
        .forEach((name, model) -> node.create(CollectionSpec.of(name, withModel(model))));
    node.setAlias("current", "old");
    VicinalSink<Long> sink = KeyedChanges.sink(node.uri(), 100).setCollection("current").build();
    SinkOptions options = new SinkOptions(sink.target(), Batching.DEFAULT, Patience.DEFAULT);
    TaskServices task = new FakeTask().services();
    CollectionWatch watch =
        new CollectionWatch(sink.target(), List.of(), CollectionWatch.Reaction.WARN, "");
    try (MutationWriter<Long> writer =
        sink.open(
            task, watch, memory -> new FlightTransport(options, task.writer(), watch, memory))) {
      node.setAlias("current", "same");
      watch.check(node.collection("current"));
      writer.write(1L, MutationWriterTest.CONTEXT);
      writer.flush(false);

      node.setAlias("current", "other");
      watch.check(node.collection("current"));
      writer.write(2L, MutationWriterTest.CONTEXT);
      assertThatThrownBy(() -> writer.flush(false)).hasMessageContaining("'v' has model 'e5'");
    }
    assertThat(node.records("same")).containsOnlyKeys("1");
    assertThat(node.records("other")).isEmpty();
  }

  private static CollectionSchema withModel(String model) {
    return KeyedChanges.SCHEMA.withLayout(
        KeyedChanges.SCHEMA.layout().withProperties(Map.of(EmbeddingModel.property("v"), model)));
  }

  @Test
  void refusesOneExactlyOnceSinkForTwoStreamsBeforeTheJobStarts() {
    VicinalSink<Long> sink =
        KeyedChanges.sink(node.uri(), 100)
            .setDeliveryGuarantee(DeliveryGuarantee.EXACTLY_ONCE)
            .setTransactionalId("job")
            .build();
    StreamExecutionEnvironment env = StreamExecutionEnvironment.getExecutionEnvironment();
    env.fromSequence(1, 2).sinkTo(sink);
    env.fromSequence(3, 4).sinkTo(sink);

    assertThatThrownBy(env::getStreamGraph)
        .hasStackTraceContaining("two sinks with the transactional id 'job'");
  }

  @Test
  void refusesAReplacedCollectionAtEveryRestartIfAsked() {
    Target target = Target.of(node.uri(), null, "points", null);
    CollectionWatch watch =
        new CollectionWatch(target, List.of(), CollectionWatch.Reaction.FAIL, "");
    watch.check(node.create(CollectionSpec.of("points", KeyedChanges.SCHEMA)));
    node.database().dropCollection("points");
    RemoteCollection anew = node.create(CollectionSpec.of("points", KeyedChanges.SCHEMA));

    assertThatThrownBy(() -> watch.check(anew)).hasMessageContaining("was replaced");
    CollectionWatch restored =
        new CollectionWatch(target, watch.state(), CollectionWatch.Reaction.FAIL, "");
    assertThatThrownBy(() -> restored.check(anew)).hasMessageContaining("was replaced");
  }

  @Test
  void goesOnWithItsColumnsWhenTheCollectionGetsMore() throws Exception {
    node.create(CollectionSpec.of("points", KeyedChanges.SCHEMA));
    VicinalSink<Long> sink = KeyedChanges.sink(node.uri(), 100).build();
    FakeTask task = new FakeTask();
    SinkOptions options = new SinkOptions(sink.target(), Batching.DEFAULT, Patience.DEFAULT);
    CollectionWatch watch =
        new CollectionWatch(options.target(), List.of(), CollectionWatch.Reaction.FAIL, "");
    TaskServices services = task.services();
    try (MutationWriter<Long> writer =
        sink.open(
            services,
            watch,
            memory -> new FlightTransport(options, services.writer(), watch, memory))) {
      List<Runnable> events =
          List.of(
              () -> node.database().addAttributes("points", List.of(LATER)),
              () -> node.restart(() -> {}));
      long next = 1;
      for (Runnable event : events) {
        event.run();
        for (long end = next + 10; next < end; next++) {
          writer.write(next, MutationWriterTest.CONTEXT);
        }
        writer.flush(false);
      }
    }

    assertThat(KeyedChanges.versions(node)).isEqualTo(KeyedChanges.lastChanges(20, 100));
    assertThat(node.collection("points").schema().attributes()).endsWith(LATER);
  }

  @Test
  void writesThoughNothingListensAtTheFirstAddress() throws Exception {
    node.create(CollectionSpec.of("points", KeyedChanges.SCHEMA));
    String uri = node.uri().replace("://", "://127.0.0.1:" + TestPorts.reserve() + ",");
    KeyedChanges.job(20, 10, KeyedChanges.sink(uri, 10), n -> n).execute();
    assertThat(KeyedChanges.versions(node)).isEqualTo(KeyedChanges.lastChanges(20, 10));
  }

  @Test
  @Tag("slow") // writesRowsOfEveryTypeToACollectionThatItCreates sets the same option through SQL.
  void createsTheCollectionIfThereIsNone() throws Exception {
    VicinalSinkBuilder<Long> sink =
        KeyedChanges.sink(node.uri(), 10).setCreateCollection(KeyedChanges.SCHEMA);
    KeyedChanges.job(20, 10, sink, n -> n).execute();
    KeyedChanges.job(30, 10, sink, n -> n).execute();
    assertThat(node.collection("points").schema()).isEqualTo(KeyedChanges.SCHEMA);
    assertThat(KeyedChanges.versions(node)).isEqualTo(KeyedChanges.lastChanges(30, 10));
  }

  @Test
  @Tag("slow") // namesTheCollectionsThatExist expects the same names when SQL is planned.
  void namesTheCollectionsWhenTheJobStartsWithoutIts() {
    node.create(CollectionSpec.of("others", KeyedChanges.SCHEMA));
    assertThatThrownBy(
            () -> KeyedChanges.job(1, 1, KeyedChanges.sink(node.uri(), 1), n -> n).execute())
        .hasStackTraceContaining("'points'")
        .hasStackTraceContaining("others");
  }

  @Test
  void refusesASinkWithoutConverter() {
    assertThatThrownBy(
            () -> VicinalSink.<Long>builder().setUri(node.uri()).setCollection("points").build())
        .hasMessage("a VicinalSink without setConverter; it has no default");
  }

  @Test
  void takesAnAddressOfIpVersion6() {
    VicinalSink<Long> sink = KeyedChanges.sink("grpc://[::1]:8741", 1).build();
    URI uri = sink.target().connection(Duration.ofSeconds(1), 1).uri();
    assertThat(uri.getHost()).isEqualTo("[::1]");
    assertThat(uri.getPort()).isEqualTo(8741);
  }

  @Test
  void refusesOptionsOutsideTheirRange() {
    assertThatThrownBy(() -> KeyedChanges.sink(node.uri(), 1).setBatchRows(0).build())
        .hasMessage("option batchRows is 0; expected 1 or more");
  }
}
