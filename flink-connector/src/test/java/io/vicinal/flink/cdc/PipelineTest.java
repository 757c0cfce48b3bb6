package io.vicinal.flink.cdc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.TableLayout;
import io.vicinal.api.TypeText;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.flink.Manuals;
import io.vicinal.flink.SmallCluster;
import io.vicinal.flink.TestNode;
import io.vicinal.flink.Warnings;
import io.vicinal.testkit.MockEndpoint;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.connector.source.lib.NumberSequenceSource;
import org.apache.flink.cdc.common.event.AddColumnEvent;
import org.apache.flink.cdc.common.event.AlterColumnTypeEvent;
import org.apache.flink.cdc.common.event.CreateTableEvent;
import org.apache.flink.cdc.common.event.DropColumnEvent;
import org.apache.flink.cdc.common.event.DropTableEvent;
import org.apache.flink.cdc.common.event.Event;
import org.apache.flink.cdc.common.event.RenameColumnEvent;
import org.apache.flink.cdc.common.event.SchemaChangeEvent;
import org.apache.flink.cdc.common.event.SchemaChangeEventType;
import org.apache.flink.cdc.common.event.TableId;
import org.apache.flink.cdc.common.event.TruncateTableEvent;
import org.apache.flink.cdc.common.exceptions.UnsupportedSchemaChangeEventException;
import org.apache.flink.cdc.common.pipeline.SchemaChangeBehavior;
import org.apache.flink.cdc.common.schema.Schema;
import org.apache.flink.cdc.common.sink.DataSink;
import org.apache.flink.cdc.common.sink.MetadataApplier;
import org.apache.flink.cdc.common.types.DataType;
import org.apache.flink.cdc.common.types.DataTypes;
import org.apache.flink.cdc.runtime.typeutils.EventTypeInfo;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.test.junit5.MiniClusterExtension;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Pipelines of Flink CDC in a MiniCluster, and what their sink does about schemas. */
final class PipelineTest {
  @RegisterExtension static final MiniClusterExtension CLUSTER = SmallCluster.create();

  private static final List<Float> EAST = List.of(1f, 0f);
  private static final List<Float> NORTH = List.of(0f, 1f);
  private static final Schema DOCS =
      Schema.newBuilder()
          .physicalColumn("key", DataTypes.INT().notNull())
          .physicalColumn("embedding", DataTypes.ARRAY(DataTypes.FLOAT()))
          .physicalColumn("title", DataTypes.STRING())
          .primaryKey("key")
          .build();

  private static TestNode node;

  @BeforeAll
  static void startNode(@TempDir Path directory) {
    node = TestNode.start(directory);
  }

  @AfterAll
  static void stopNode() {
    node.close();
  }

  private static DataSink sink(Map<String, String> more) {
    Map<String, String> options = new HashMap<>(more);
    options.put("uri", node.uri());
    options.putIfAbsent("vector.embedding.dimension", "2");
    return Pipeline.sink(options);
  }

  private static Rows docs(String name) {
    return new Rows(TableId.tableId("shop", name), DOCS);
  }

  private static VectorRecord record(long id, List<Float> vector, Map<String, Object> attributes) {
    return VectorRecord.of(
            RecordId.of(id), "embedding", DenseVector.of(vector.get(0), vector.get(1)))
        .withAttributes(attributes);
  }

  @Test
  void chunksTheRowsOfATableOfDocumentsWhileItsColumnsChange(@TempDir Path model) throws Exception {
    node.create(CollectionSpec.of("manuals", Manuals.SCHEMA));
    Rows before =
        new Rows(
            TableId.tableId("shop", "manuals"),
            Schema.newBuilder()
                .physicalColumn("doc", DataTypes.STRING().notNull())
                .physicalColumn("body", DataTypes.STRING())
                .primaryKey("doc")
                .build());
    AddColumnEvent add = before.add("lang", DataTypes.STRING());
    RenameColumnEvent rename = new RenameColumnEvent(before.table(), Map.of("body", "content"));
    Rows after = before.after(add).after(rename);
    String two = Manuals.text(IntStream.of(1, 2));
    List<Event> events =
        List.of(
            before.create(),
            before.insert("a", two),
            before.insert("b", two),
            before.insert("c", two),
            add,
            rename,
            after.update(after.row("a", two, null), "a", Manuals.paragraph(2), "de"),
            after.update(after.row("b", two, null), "moved", "new", "fr"),
            after.delete("c", two, null));

    try (MockEndpoint endpoint = MockEndpoint.start()) {
      DataSink sink = sink(Map.of("sink.embedding-model", endpoint.folder(model).toString()));
      Pipeline.run(sink, SchemaChangeBehavior.EVOLVE, events);

      assertThat(endpoint.inputs().stream().flatMap(List::stream))
          .containsExactly(Manuals.paragraph(1), Manuals.paragraph(2), "new");
    }
    assertThat(node.records("manuals").values())
        .map(chunk ->
            List.of(chunk.id().toString(), chunk.only(Set.of("content", "lang")).attributes()))
        .containsExactly(
            List.of("[\"a\",0]", Map.of("content", Manuals.paragraph(2), "lang", "de")),
            List.of("[\"moved\",0]", Map.of("content", "new", "lang", "fr")));
  }

  @Test
  void aLenientRenameOfTheTextRemovesNoDocument(@TempDir Path model) throws Exception {
    node.create(CollectionSpec.of("leaflets", Manuals.SCHEMA));
    Rows before =
        new Rows(
            TableId.tableId("shop", "leaflets"),
            Schema.newBuilder()
                .physicalColumn("doc", DataTypes.STRING().notNull())
                .physicalColumn("title", DataTypes.STRING())
                .physicalColumn("body", DataTypes.STRING())
                .primaryKey("doc")
                .build());
    RenameColumnEvent rename = new RenameColumnEvent(before.table(), Map.of("body", "prose"));
    Rows after = before.after(rename);
    List<Event> events =
        List.of(
            before.create(),
            before.insert("a", "old", "Oil it."),
            before.insert("b", "old", "Drain it."),
            before.update(before.row("b", "old", "Drain it."), "b", "old", null),
            before.insert("c", "old", "Dry it."),
            rename,
            after.update(after.row("a", "old", "Oil it."), "a", "new", "Oil it."),
            after.insert("e", "new", "Shut it."),
            after.update(after.row("e", "new", "Shut it."), "f", "moved", "Shut it."),
            after.update(after.row("c", "old", "Dry it."), "d", "moved", "Dry it."));

    try (MockEndpoint endpoint = MockEndpoint.start();
        Warnings warnings = Warnings.of("io.vicinal.flink.cdc")) {
      Map<String, String> options =
          Map.of("sink.embedding-model", endpoint.folder(model).toString());
      assertThatThrownBy(() -> Pipeline.run(sink(options), SchemaChangeBehavior.LENIENT, events))
          .hasStackTraceContaining("Cannot move document c to the key d");

      assertThat(warnings.containing("document a has no text in 'body'")).hasSize(1);
      assertThat(warnings.containing("document e has no text in 'body'")).hasSize(1);
      Manuals.assertHas(
          node,
          "leaflets",
          Manuals.chunk("a", 0, "new", "Oil it."),
          Manuals.chunk("c", 0, "old", "Dry it."));

      node.database().dropCollection("leaflets");
      node.create(CollectionSpec.of("leaflets", Manuals.SCHEMA));
      Pipeline.run(sink(options), SchemaChangeBehavior.EVOLVE, events);
    }
    assertThat(node.records("leaflets").values())
        .map(chunk -> chunk.id() + " " + chunk.attributes().get("prose"))
        .containsExactlyInAnyOrder("[\"a\",0] Oil it.", "[\"d\",0] Dry it.", "[\"f\",0] Shut it.");
  }

  @Test
  void mirrorsTablesWhileTheirRowsAndColumnsChange() throws Exception {
    Rows books = docs("books");
    Rows films = docs("films");
    AddColumnEvent add = books.add("year", DataTypes.INT());
    Rows wider = books.after(add);
    Pipeline.run(
        sink(Map.of("vector.embedding.metric", "dot")),
        SchemaChangeBehavior.LENIENT,
        List.of(
            books.create(),
            books.insert(1, EAST, "kept"),
            books.insert(2, EAST, "updated"),
            books.insert(3, EAST, "deleted"),
            films.create(),
            films.insert(1, EAST, "moved"),
            films.update(films.row(1, EAST, "moved"), 2, NORTH, "moved"),
            add,
            wider.update(wider.row(2, EAST, "updated", null), 2, NORTH, null, 1999),
            wider.delete(3, null, null, null)));

    assertThat(node.records("books").values())
        .containsExactly(
            record(1, EAST, Map.of("title", "kept")), record(2, NORTH, Map.of("year", 1999)));
    assertThat(node.records("films").values())
        .containsExactly(record(2, NORTH, Map.of("title", "moved")));
    assertThat(node.collection("films").schema().vectorFields())
        .containsExactly(VectorField.of("embedding", 2, Metric.DOT));
  }

  @Test
  void mirrorsATableWithACompositeKey() throws Exception {
    Schema schema =
        Schema.newBuilder()
            .physicalColumn("price", DataTypes.DECIMAL(9, 2), "in euros")
            .physicalColumn("chunk", DataTypes.SMALLINT().notNull())
            .physicalColumn("embedding", DataTypes.ARRAY(DataTypes.FLOAT()))
            .physicalColumn("doc", DataTypes.VARCHAR(9).notNull())
            .primaryKey("doc", "chunk")
            .build();
    Rows chunks = new Rows(TableId.tableId("shop", "chunks"), schema);
    BigDecimal price = new BigDecimal("0.10");
    short one = 1;
    short two = 2;

    Pipeline.run(
        sink(Map.of("sink.types", "exact")),
        SchemaChangeBehavior.LENIENT,
        List.of(
            chunks.create(),
            chunks.insert(price, one, EAST, "a"),
            chunks.insert(price, one, EAST, "b"),
            chunks.update(chunks.row(price, one, EAST, "a"), price, two, EAST, "a"),
            chunks.delete(null, one, null, "b")));

    assertThat(node.records("chunks").values())
        .map(VectorRecord::attributes)
        .containsExactly(Map.of("price", price, "chunk", 2, "doc", "a"));
    TableLayout layout = node.collection("chunks").schema().layout();
    assertThat(layout.order()).isEqualTo(schema.getColumnNames());
    assertThat(layout.comments()).isEqualTo(Map.of("price", "in euros"));
  }

  @Test
  void followsColumnsThatAreWidened() {
    Rows docs = docs("widened");
    MetadataApplier applier = sink(Map.of()).getMetadataApplier();
    applier.applySchemaChange(docs.after(docs.add("n", DataTypes.SMALLINT())).create());
    applier.applySchemaChange(docs.add("price", DataTypes.DECIMAL(10, 2)));
    applier.applySchemaChange(docs.add("sums", DataTypes.ARRAY(DataTypes.DECIMAL(20, 0))));
    applier.applySchemaChange(docs.add("at", DataTypes.TIMESTAMP()));
    applier.applySchemaChange(docs.add("sizes", DataTypes.ARRAY(DataTypes.TINYINT())));
    applier.applySchemaChange(
        new AlterColumnTypeEvent(
            docs.table(),
            Map.of(
                "n",
                DataTypes.INT(),
                "price",
                DataTypes.DECIMAL(12, 4),
                "sums",
                DataTypes.ARRAY(DataTypes.DECIMAL(38, 18)),
                "at",
                DataTypes.TIMESTAMP_LTZ(),
                "sizes",
                DataTypes.ARRAY(DataTypes.INT()))));

    assertThat(node.collection("widened").schema().attributes())
        .map(attribute -> TypeText.format(attribute.type()))
        .containsExactly(
            "string",
            "int32",
            "float64",
            "list<string nullable>",
            "timestamp",
            "list<int32 nullable>");
  }

  @Test
  void swapsNamesAndGivesARowAFieldButDropsNothingWhenLenient() throws Exception {
    Rows docs = docs("swapped");
    Rows wide = docs.after(docs.add("lang", DataTypes.STRING()));
    RenameColumnEvent swap =
        new RenameColumnEvent(docs.table(), Map.of("title", "lang", "lang", "title"));
    Event second = wide.after(swap).insert(2, EAST, "Dune", "en");
    Pipeline.run(
        sink(Map.of()),
        SchemaChangeBehavior.EVOLVE,
        List.of(wide.create(), wide.insert(1, EAST, "Emma", "de"), swap, second));
    Pipeline.run(
        sink(Map.of()),
        SchemaChangeBehavior.LENIENT,
        List.of(wide.create(), new DropColumnEvent(docs.table(), List.of("lang"))));
    MetadataApplier exact = sink(Map.of("sink.types", "exact")).getMetadataApplier();
    exact.applySchemaChange(docs.add("r", DataTypes.ROW(DataTypes.FIELD("x", DataTypes.INT()))));
    DataType grown =
        DataTypes.ROW(
            DataTypes.FIELD("y", DataTypes.INT()), DataTypes.FIELD("x", DataTypes.BIGINT()));
    exact.applySchemaChange(new AlterColumnTypeEvent(docs.table(), Map.of("r", grown)));

    assertThat(node.records("swapped").values())
        .map(VectorRecord::attributes)
        .containsExactly(
            Map.of("lang", "Emma", "title", "de"), Map.of("lang", "Dune", "title", "en"));
    assertThat(node.collection("swapped").schema().attribute("r").type())
        .isEqualTo(TypeText.parse("struct<y: int32, x: int64>"));
  }

  @Test
  void stopsAtARowOfAnotherSchemaEvenIfInvalidRowsAreSkipped() {
    Rows narrow = docs("dropped");
    Rows wide = narrow.after(narrow.add("stock", DataTypes.INT()));
    List<Event> events = List.of(wide.create(), narrow.insert(1, EAST, "a"));
    DataSink skipping = sink(Map.of("sink.invalid-records", "skip"));

    assertThatThrownBy(() -> Pipeline.run(skipping, SchemaChangeBehavior.LENIENT, events))
        .hasStackTraceContaining("table shop.dropped: it has 3 fields for the 4 columns")
        .hasStackTraceContaining("The failure is not recoverable");
    assertThat(node.records("dropped")).isEmpty();
  }

  /** The PostgreSQL source of 3.5 declares one type for {@code timestamptz}, and writes another. */
  @Test
  void readsInstantsThatAreDeclaredWithAZone() throws Exception {
    Rows declared = withTimes(DataTypes.TIMESTAMP_TZ(6));
    Rows written = withTimes(DataTypes.TIMESTAMP_LTZ(6));
    Instant micros = Instant.parse("2026-03-04T05:06:07.123456Z");
    Instant whole = Instant.parse("1969-01-01T00:00:00Z");

    Pipeline.run(
        sink(Map.of()),
        SchemaChangeBehavior.LENIENT,
        List.of(
            declared.create(),
            written.insert(1, EAST, null, micros, List.of(whole, micros)),
            written.insert(2, EAST, null, whole, null),
            declared.insert(3, EAST, null, micros.atZone(ZoneOffset.UTC), null)));

    assertThat(node.records("times").values())
        .map(VectorRecord::attributes)
        .containsExactly(
            Map.of("at", micros, "all", List.of(whole, micros)),
            Map.of("at", whole),
            Map.of("at", micros));
  }

  private static Rows withTimes(DataType type) {
    Rows docs = docs("times");
    return docs.after(docs.add("at", type)).after(docs.add("all", DataTypes.ARRAY(type)));
  }

  @Test
  void refusesTwoTablesOfOneName() {
    Rows other = new Rows(TableId.tableId("archive", "twins"), DOCS);
    List<Event> events = List.of(docs("twins").create(), other.create());
    assertThatThrownBy(() -> Pipeline.run(sink(Map.of()), SchemaChangeBehavior.EVOLVE, events))
        .hasStackTraceContaining("tables shop.twins and archive.twins would share");
  }

  @Test
  void aPipelineThatOnlyTriesToEvolveKeepsDroppedAndRenamedColumns() {
    Rows docs = docs("tried");
    MetadataApplier applier =
        Pipeline.sink(
                Map.of("uri", node.uri(), "vector.embedding.dimension", "2"),
                SchemaChangeBehavior.TRY_EVOLVE)
            .getMetadataApplier();

    for (SchemaChangeEvent change :
        List.of(
            new DropColumnEvent(docs.table(), List.of("title")),
            new RenameColumnEvent(docs.table(), Map.of("title", "name")))) {
      assertThatThrownBy(() -> applier.applySchemaChange(change))
          .isInstanceOf(UnsupportedSchemaChangeEventException.class);
      assertThat(applier.getSupportedSchemaEvolutionTypes()).doesNotContain(change.getType());
    }
  }

  @Test
  void refusesByNameWhatACollectionCannotFollow() {
    Rows docs = docs("fixed");
    TableId table = docs.table();
    MetadataApplier applier = sink(Map.of()).getMetadataApplier();
    applier.applySchemaChange(new CreateTableEvent(table, DOCS));
    applier.applySchemaChange(new AlterColumnTypeEvent(table, Map.of("key", DataTypes.BIGINT())));
    Map.of(
            new DropColumnEvent(table, List.of("embedding")),
            "it is the last vector",
            new RenameColumnEvent(table, Map.of("key", "name")),
            "keeps a key's former name",
            new RenameColumnEvent(table, Map.of("title", "embedding")),
            "the collection has both",
            new AlterColumnTypeEvent(table, Map.of("title", DataTypes.INT())),
            "from string to int32",
            docs.add("_op", DataTypes.INT()),
            "sink.extra-columns")
        .forEach((change, reason) ->
            assertThatThrownBy(() -> applier.applySchemaChange(change))
                .isInstanceOfSatisfying(
                    UnsupportedSchemaChangeEventException.class,
                    e -> assertThat(e.getExceptionMessage()).contains(reason)));
  }

  @Test
  void stopsAtATruncatedTableUntilItIsToldWhatToDo() throws Exception {
    Rows docs = docs("emptied");
    List<Event> events =
        List.of(
            docs.create(),
            docs.insert(1, EAST, "before"),
            new TruncateTableEvent(docs.table()),
            docs.insert(2, NORTH, "after"));

    assertThatThrownBy(() -> Pipeline.run(sink(Map.of()), SchemaChangeBehavior.TRY_EVOLVE, events))
        .hasStackTraceContaining(
            "table shop.emptied was truncated. Set 'sink.truncate' to 'apply'");
    assertThat(node.records("emptied")).containsOnlyKeys("1");

    Pipeline.run(sink(Map.of("sink.truncate", "ignore")), SchemaChangeBehavior.EVOLVE, events);
    assertThat(node.records("emptied")).containsOnlyKeys("1", "2");

    Rows other = docs("discarded");
    List<Event> more = new ArrayList<>(events);
    more.addAll(
        List.of(other.create(), other.insert(3, EAST, null), new DropTableEvent(other.table())));
    Pipeline.run(sink(Map.of("sink.truncate", "apply")), SchemaChangeBehavior.LENIENT, more);
    assertThat(node.records("emptied")).containsOnlyKeys("2");
    assertThat(node.records("discarded")).isEmpty();
  }

  @Test
  void hearsOfATruncationUnlessTheUserHasExcludedIt() {
    Set<SchemaChangeEventType> others = EnumSet.allOf(SchemaChangeEventType.class);
    others.removeAll(Truncation.EVENTS);
    BiPredicate<SchemaChangeBehavior, Map<String, String>> hears =
        (behavior, options) ->
            Pipeline.sink(options, behavior)
                .getMetadataApplier()
                .setAcceptedSchemaEvolutionTypes(others)
                .acceptsSchemaEvolutionType(SchemaChangeEventType.TRUNCATE_TABLE);
    Map<String, String> plain = Map.of("uri", node.uri());
    Map<String, String> applying = Map.of("uri", node.uri(), "sink.truncate", "apply");

    assertThat(hears.test(SchemaChangeBehavior.LENIENT, plain)).isTrue();
    assertThat(hears.test(SchemaChangeBehavior.EVOLVE, applying)).isTrue();
    assertThat(hears.test(SchemaChangeBehavior.EVOLVE, plain)).isFalse();
    assertThat(
            Pipeline.sink(plain, SchemaChangeBehavior.LENIENT)
                .getMetadataApplier()
                .setAcceptedSchemaEvolutionTypes(others)
                .acceptsSchemaEvolutionType(SchemaChangeEventType.DROP_TABLE))
        .isFalse();
    assertThatThrownBy(() -> Pipeline.sink(applying, SchemaChangeBehavior.IGNORE))
        .hasMessageContaining("'schema.change.behavior' is 'ignore'");
  }

  @Test
  void saysThatPostgresSendsNoTruncation() {
    DataStream<Event> events =
        StreamExecutionEnvironment.getExecutionEnvironment()
            .fromSource(new PostgresIncrementalSource(), WatermarkStrategy.noWatermarks(), "any")
            .map(number -> docs("unseen").create(), new EventTypeInfo());
    Consumer<Map<String, String>> compose =
        options -> Pipeline.attach(sink(options), SchemaChangeBehavior.EVOLVE, events, 1);

    try (Warnings warnings = Warnings.of(Truncation.class.getName())) {
      compose.accept(Map.of("sink.truncate", "ignore"));
      assertThat(warnings.containing("TRUNCATE")).isEmpty();
      compose.accept(Map.of());
      assertThat(warnings.containing("BEFORE TRUNCATE trigger")).hasSize(1);
    }
    assertThatThrownBy(() -> compose.accept(Map.of("sink.truncate", "apply")))
        .hasMessageContaining("PostgreSQL source does not send it");
  }

  /** Has the name of Flink CDC's class. */
  private static final class PostgresIncrementalSource extends NumberSequenceSource {
    private static final long serialVersionUID = 1L;

    PostgresIncrementalSource() {
      super(0, 0);
    }
  }

  @Test
  void comparesATableWithTheCollectionThatExists() {
    CollectionSchema schema =
        new CollectionSchema(
            IdType.STRING, List.of(VectorField.of("embedding", 2, Metric.DOT)), List.of());
    node.create(CollectionSpec.of("texts", schema));
    MetadataApplier applier = Pipeline.sink(Map.of("uri", node.uri())).getMetadataApplier();
    assertThatThrownBy(
            () -> applier.applySchemaChange(new CreateTableEvent(docs("texts").table(), DOCS)))
        .hasMessageContaining("expected that of the collection, [id STRING]");
    assertThatThrownBy(
            () -> applier.applySchemaChange(new CreateTableEvent(docs("new").table(), DOCS)))
        .hasMessageContaining("vector.<column>.dimension");
    assertThat(node.exists("new")).isFalse();
  }

  @Test
  void givesACollectionThatExistsTheAttributesThatItLacksOrOneForThemAll() {
    Rows docs = docs("grown");
    AddColumnEvent year = docs.add("year", DataTypes.INT());
    MetadataApplier plain = sink(Map.of()).getMetadataApplier();
    plain.applySchemaChange(docs.create());
    plain.applySchemaChange(docs.after(year).create());
    plain.applySchemaChange(year);
    MetadataApplier json = sink(Map.of("sink.extra-columns", "extra")).getMetadataApplier();
    json.applySchemaChange(docs.add("pages", DataTypes.INT()));

    assertThat(node.collection("grown").schema().attributes())
        .containsExactly(
            new Attribute("title", ScalarType.STRING),
            new Attribute("year", ScalarType.INT32),
            new Attribute("extra", ScalarType.JSON));
  }

  @Test
  void leavesOutTheChangesThatThePipelineExcludes() {
    MetadataApplier applier =
        sink(Map.of())
            .getMetadataApplier()
            .setAcceptedSchemaEvolutionTypes(Set.of(SchemaChangeEventType.CREATE_TABLE));
    assertThat(SchemaChangeEventType.values())
        .filteredOn(applier::acceptsSchemaEvolutionType)
        .containsExactly(SchemaChangeEventType.CREATE_TABLE);
  }

  @Test
  void refusesIllegalOptionsBeforeAJobRuns() {
    assertThatThrownBy(() -> sink(Map.of("sink.delivery-guarantee", "exactly-once")))
        .hasMessageContaining("sink.delivery-guarantee");
    assertThatThrownBy(() -> sink(Map.of("sink.null-vectors", "zero")))
        .hasMessageContaining("sink.null-vectors");
    assertThatThrownBy(() -> sink(Map.of("sink.max-in-flight", "0")))
        .hasMessageContaining("maxInFlight");
  }

  @Test
  void everyOptionIsOnThePage() throws IOException {
    assertThat(Files.readString(Path.of("../docs/flink/cdc.md")))
        .contains(Destination.OPTIONAL.stream().map(key -> "`" + key + "`").toList());
  }
}
