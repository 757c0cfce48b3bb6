package io.vicinal.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.ListType;
import io.vicinal.api.LogicalType;
import io.vicinal.api.Metric;
import io.vicinal.api.Neighbor;
import io.vicinal.api.Projection;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.SearchMode;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.testkit.FullRunSource;
import io.vicinal.testkit.RecordGenerator;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The hits of a sealed segment have the values that were written, however they are read. */
class HitValuesTest {
  private static final long SEED = Long.getLong("vicinal.seed", 20_261_230L);

  /** Rows of two batches. */
  private static final int COUNT = 8500;

  private final EmbeddedDatabase database;

  HitValuesTest(@TempDir Path folder) {
    database = EmbeddedDatabase.open(folder, DatabaseOptions.DEFAULT.withBuildThreads(1));
  }

  @AfterEach
  void close() {
    database.close();
  }

  @ParameterizedTest
  @CsvSource("STRING")
  @FullRunSource("INT64")
  void hitsHaveValuesOfEveryTypeWithAndWithoutNulls(IdType ids) {
    List<AttributeType> types = new ArrayList<>(Arrays.asList(ScalarType.values()));
    types.addAll(Arrays.asList(LogicalType.values()));
    types.addAll(List.of(new AttributeType.Decimal(38, 5), AttributeType.Text.limited(20)));
    List<Attribute> attributes = new ArrayList<>();
    attributes.add(new Attribute("tags", new ListType(ScalarType.STRING)));
    for (AttributeType type : types) {
      attributes.add(new Attribute("nullable" + attributes.size(), type));
      attributes.add(new Attribute("required" + attributes.size(), type).notNull());
    }
    CollectionSchema schema = schema(ids, attributes);
    List<VectorRecord> records = records(schema);

    VectorCollection items = sealed(schema, records);

    assertHits(items, records, attributes.stream().map(Attribute::name).toArray(String[]::new));
    assertHits(
        items,
        records,
        attributes.stream()
            .filter(
                each -> !(each.type() instanceof ListType) && each.type() != LogicalType.VARIANT)
            .map(Attribute::name)
            .toArray(String[]::new));
  }

  @Test
  @Tag("slow") // hitsHaveValuesOfEveryTypeWithAndWithoutNulls reads shorter texts.
  void hitsHaveTextsThatAreEmptyOrLongerThanABlock() {
    CollectionSchema schema =
        schema(IdType.INT64, List.of(new Attribute("text", ScalarType.STRING)));
    List<VectorRecord> records = new ArrayList<>();
    for (VectorRecord record : records(schema)) {
      int length = records.size() % 1000 == 50 ? 20_000 : records.size() % 7 * 10;
      records.add(record.withAttributes(Map.of("text", (records.size() + "é").repeat(length))));
    }

    assertHits(sealed(schema, records), records, "text");
  }

  @Test
  @Tag("slow") // hitsHaveValuesOfEveryTypeWithAndWithoutNulls reads columns with some nulls.
  void hitsHaveColumnsThatAreAllNullOrAllEmpty() {
    CollectionSchema schema =
        schema(
            IdType.STRING,
            List.of(
                new Attribute("empty", ScalarType.STRING),
                new Attribute("none", ScalarType.STRING)));
    List<VectorRecord> records =
        records(schema).stream().map(each -> each.withAttributes(Map.of("empty", ""))).toList();

    assertHits(sealed(schema, records), records, "empty", "none");
  }

  @Test
  void hitsFollowColumnsThatSwapTheirNamesOrAreWidenedOrReplaced() {
    CollectionSchema schema =
        schema(
            IdType.INT64,
            List.of("a", "b", "c", "d").stream()
                .map(name -> new Attribute(name, ScalarType.INT32))
                .toList());
    List<VectorRecord> records = records(schema);
    assertHits(sealed(schema, records), records, "a", "b");

    VectorCollection changed =
        database.updateSchema(
            "items",
            present ->
                List.of(
                    new SchemaChange.Rename(List.of("a"), "swapped"),
                    new SchemaChange.Rename(List.of("b"), "a"),
                    new SchemaChange.Rename(List.of("swapped"), "b"),
                    new SchemaChange.Widen(List.of("c"), ScalarType.INT64),
                    new SchemaChange.Drop(List.of("d")),
                    new SchemaChange.Add(List.of(), new Attribute("d", ScalarType.INT32))));

    List<VectorRecord> expected = records.stream().map(HitValuesTest::changed).toList();
    assertHits(changed, expected, "a", "b");
    assertHits(changed, expected, "a", "c");
    assertHits(changed, expected, "a", "d");
  }

  private static VectorRecord changed(VectorRecord record) {
    Map<String, Object> before = record.attributes();
    Map<String, Object> after = new HashMap<>();
    after.put("a", before.get("b"));
    after.put("b", before.get("a"));
    after.put("c", before.get("c") instanceof Integer number ? Long.valueOf(number) : null);
    return record.withAttributes(after);
  }

  private static CollectionSchema schema(IdType ids, List<Attribute> attributes) {
    return new CollectionSchema(ids, List.of(VectorField.of("v", 2, Metric.EUCLIDEAN)), attributes);
  }

  private static List<VectorRecord> records(CollectionSchema schema) {
    SplittableRandom random = new SplittableRandom(SEED);
    return IntStream.range(0, COUNT)
        .mapToObj(i -> RecordGenerator.any(schema, RecordGenerator.id(schema, i), random))
        .toList();
  }

  private VectorCollection sealed(CollectionSchema schema, List<VectorRecord> records) {
    EmbeddedCollection items = database.createCollection(CollectionSpec.of("items", schema));
    items.upsert(records.subList(0, COUNT / 3));
    items.upsert(records.subList(COUNT / 3, COUNT));
    items.flush();
    return items;
  }

  private static void assertHits(
      VectorCollection items, List<VectorRecord> records, String... fields) {
    SearchRequest all =
        SearchRequest.nearest("v", DenseVector.of(0, 0), COUNT)
            .in(SearchMode.EXACT)
            .returning(Projection.of(fields));
    assertThat(Set.copyOf(items.search(all).neighbors().stream().map(Neighbor::record).toList()))
        .as("%s, -Dvicinal.seed=%d", List.of(fields), SEED)
        .isEqualTo(Set.copyOf(records.stream().map(each -> each.only(Set.of(fields))).toList()));
  }
}
