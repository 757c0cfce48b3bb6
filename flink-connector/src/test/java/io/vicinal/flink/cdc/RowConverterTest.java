package io.vicinal.flink.cdc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.TypeText;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.cdc.common.data.ArrayData;
import org.apache.flink.cdc.common.data.GenericArrayData;
import org.apache.flink.cdc.common.data.RecordData;
import org.apache.flink.cdc.common.data.ZonedTimestampData;
import org.apache.flink.cdc.common.event.TableId;
import org.apache.flink.cdc.common.schema.Column;
import org.apache.flink.cdc.common.schema.Schema;
import org.apache.flink.cdc.common.types.DataType;
import org.apache.flink.cdc.common.types.DataTypes;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Rows of Flink CDC as records. */
final class RowConverterTest {
  private static final DataType FLOATS = DataTypes.ARRAY(DataTypes.FLOAT());
  private static final DataType NESTED =
      DataTypes.ROW(
          DataTypes.FIELD("sizes", DataTypes.MAP(DataTypes.INT(), DataTypes.BYTES())),
          DataTypes.FIELD("day", DataTypes.DATE()));
  private static final List<Float> EAST = List.of(1f, 0f);
  private static final Instant NOON = Instant.parse("2026-01-02T12:00:00Z");
  private static final LocalDate DAY = LocalDate.of(2026, 1, 2);

  private static TableShape table(Map<String, String> more, DataType vector, Column column) {
    Map<String, String> options = new HashMap<>(more);
    options.putAll(Map.of("uri", "grpc://nowhere:1", "vector.v.dimension", "2"));
    Schema schema =
        Schema.newBuilder()
            .physicalColumn("id", DataTypes.STRING().notNull())
            .physicalColumn("v", vector)
            .column(column)
            .primaryKey("id")
            .build();
    return new TableShape(schema, Destination.of(options, ZoneId.of("Europe/Berlin")));
  }

  private static Mutation convert(
      TableShape table, CollectionSchema collection, @Nullable Object... values) {
    RowConverter converter = new RowConverter(table);
    converter.open(collection);
    RecordData row = new Rows(TableId.tableId("t"), table.table()).row(values);
    Mutation mutation = converter.convert(new RowConverter.Change(row, false));
    mutation.check(collection);
    return mutation;
  }

  private static Mutation withVector(
      Map<String, String> options, DataType type, @Nullable Object value) {
    TableShape table = table(options, type, Column.physicalColumn("c", DataTypes.INT()));
    return convert(table, table.newSchema(), "a", value, null);
  }

  /** What a value becomes in a collection that is made for its table, with exact types. */
  private static @Nullable Object attribute(DataType type, @Nullable Object value) {
    return created(Map.of("sink.types", "exact"), type, value);
  }

  private static @Nullable Object created(
      Map<String, String> options, DataType type, @Nullable Object value) {
    TableShape table = table(options, FLOATS, Column.physicalColumn("c", type));
    return attributes(convert(table, table.newSchema(), "a", EAST, value)).get("c");
  }

  /** What it becomes in an attribute that exists. */
  private static @Nullable Object attribute(DataType type, Object value, String existing) {
    TableShape table = table(Map.of(), FLOATS, Column.physicalColumn("c", type));
    CollectionSchema collection = collection(new Attribute("c", TypeText.parse(existing)));
    return attributes(convert(table, collection, "a", EAST, value)).get("c");
  }

  private static CollectionSchema collection(Attribute attribute) {
    return new CollectionSchema(
        IdType.STRING, List.of(VectorField.of("v", 2, Metric.DOT)), List.of(attribute));
  }

  private static Map<String, Object> attributes(Mutation upsert) {
    return ((Mutation.Upsert) upsert).record().attributes();
  }

  @Test
  void readsVectorsFromFloatsDoublesAndText() {
    assertThat(
            List.of(
                withVector(Map.of(), FLOATS, List.of(1f, -0.25f)),
                withVector(Map.of(), DataTypes.ARRAY(DataTypes.DOUBLE()), List.of(1.0, -0.25)),
                withVector(Map.of(), DataTypes.STRING(), "[1, -2.5e-1]")))
        .containsOnly(
            new Mutation.Upsert(VectorRecord.of(RecordId.of("a"), "v", DenseVector.of(1, -0.25f))));
  }

  @Test
  void refusesComponentsThatAreNoNumbers() {
    assertThatThrownBy(() -> withVector(Map.of(), FLOATS, Arrays.asList(1f, null)))
        .hasMessageContaining("vector field 'v': component 1 is null");
    for (String text : List.of("[1,]", "[1,null]", "1,2", "null", "")) {
      assertThatThrownBy(() -> withVector(Map.of(), DataTypes.STRING(), text))
          .hasMessageContaining("vector field 'v': expected a vector such as");
    }
  }

  @Test
  void aRowWithoutVectorDeletesOnlyIfItIsTo() {
    assertThatThrownBy(() -> withVector(Map.of(), FLOATS, null))
        .hasMessageContaining("no vector in field 'v'");
    assertThat(withVector(Map.of("vector.v.nullable", "true"), FLOATS, null))
        .isEqualTo(new Mutation.Upsert(new VectorRecord(RecordId.of("a"), Map.of(), Map.of())));
    assertThat(withVector(Map.of("sink.null-vectors", "delete"), FLOATS, null))
        .isEqualTo(new Mutation.Delete(RecordId.of("a")));
  }

  @Test
  void aRowThatLosesItsVectorHidesOnlyItsEarlierVersions() {
    Map<String, String> options = Map.of("sink.null-vectors", "delete");
    TableShape table = table(options, FLOATS, Column.physicalColumn("c", DataTypes.INT()));
    RowConverter converter = new RowConverter(table);
    converter.open(
        table.newSchema().withVersionField("c").withTombstoneRetention(Duration.ofDays(1)));
    Rows rows = new Rows(TableId.tableId("t"), table.table());
    RecordData before = rows.row("a", List.of(1f, 0f), 4);

    assertThat(converter.convert(new RowConverter.Change(rows.row("a", null, 5), false, before)))
        .isEqualTo(Mutation.Delete.at(RecordId.of("a"), 4));
    assertThat(converter.convert(new RowConverter.Change(rows.row("a", null, 4), false, before)))
        .isEqualTo(new Mutation.Delete(RecordId.of("a")));
  }

  @Test
  void exactTypesKeepValuesAsTheyAre() {
    BigDecimal price = new BigDecimal("1234567890123456789.10");
    List<@Nullable Integer> sparse = Arrays.asList(1, null);
    assertThat(attribute(DataTypes.SMALLINT(), (short) 7)).isEqualTo(7);
    assertThat(attribute(DataTypes.INT().notNull(), null)).isNull();
    assertThat(attribute(DataTypes.DECIMAL(21, 2), price)).isEqualTo(price);
    assertThat(attribute(DataTypes.ARRAY(DataTypes.INT()), sparse)).isEqualTo(sparse);
    assertThat(attribute(DataTypes.TIMESTAMP(9), DAY.atTime(13, 0))).isEqualTo(DAY.atTime(13, 0));
    assertThat(attribute(DataTypes.TIMESTAMP_LTZ(3), NOON)).isEqualTo(NOON);
    assertThat(attribute(DataTypes.TIME(), LocalTime.NOON)).isEqualTo(LocalTime.NOON);
    assertThat(attribute(DataTypes.DATE(), DAY)).isEqualTo(DAY);
    assertThat(attribute(NESTED, List.of(Map.of(1, new byte[] {1}), DAY)))
        .isEqualTo(Map.of("sizes", Map.of(1, ByteBuffer.wrap(new byte[] {1})), "day", DAY));
  }

  @Test
  void flexibleTypesAreTheDefault() {
    assertThat(created(Map.of(), DataTypes.DECIMAL(21, 2), new BigDecimal("0.10")))
        .isEqualTo("0.10");
    assertThat(created(Map.of(), DataTypes.TIMESTAMP(), DAY.atTime(13, 0))).isEqualTo(NOON);
    assertThat(created(Map.of(), DataTypes.TIME(), LocalTime.NOON)).isEqualTo("12:00:00");
    assertThat(created(Map.of(), NESTED, List.of(Map.of(), DAY)))
        .isEqualTo("{\"sizes\":{},\"day\":\"2026-01-02\"}");
    assertThat(
            created(
                Map.of(), DataTypes.ARRAY(DataTypes.ARRAY(DataTypes.INT())), List.of(List.of(1))))
        .isEqualTo("[[1]]");
  }

  @Test
  void truncatesTimestampsToMicroseconds() {
    Instant fine = NOON.plusNanos(1_999);
    Instant kept = NOON.plusNanos(1_000);
    assertThat(attribute(DataTypes.TIMESTAMP(9), DAY.atTime(13, 0, 0, 1_999)))
        .isEqualTo(DAY.atTime(13, 0, 0, 1_000));
    assertThat(attribute(DataTypes.TIMESTAMP_LTZ(9), fine)).isEqualTo(kept);
    assertThat(attribute(DataTypes.TIMESTAMP_LTZ(9), fine, "json")).isEqualTo("\"" + kept + "\"");
    ZonedTimestampData zoned = ZonedTimestampData.fromZonedDateTime(fine.atZone(ZoneId.of("UTC")));
    Values values = new Values(ZoneId.of("UTC"));
    assertThat(values.attribute(DataTypes.TIMESTAMP_TZ(9), zoned, ScalarType.TIMESTAMP))
        .isEqualTo(kept);
  }

  @Test
  void refusesAKeyThatTruncationCouldMergeWithAnother() {
    TableShape plain =
        table(Map.of(), FLOATS, Column.physicalColumn("c", DataTypes.TIMESTAMP_LTZ(9)));
    Schema keyed =
        Schema.newBuilder().setColumns(plain.table().getColumns()).primaryKey("c").build();
    TableShape table = new TableShape(keyed, plain.destination());
    assertThatThrownBy(() -> convert(table, table.newSchema(), "a", EAST, NOON.plusNanos(1)))
        .hasMessageContaining("key column 'c'");
  }

  @Test
  void fillsAttributesOfWiderTypes() {
    BigDecimal price = new BigDecimal("19.99");
    assertThat(attribute(DataTypes.SMALLINT(), (short) 7, "int32")).isEqualTo(7);
    assertThat(attribute(DataTypes.TINYINT(), (byte) 7, "int16")).isEqualTo((short) 7);
    assertThat(attribute(DataTypes.FLOAT(), 0.5f, "float64")).isEqualTo(0.5);
    assertThat(attribute(DataTypes.DECIMAL(15, 2), price, "float64")).isEqualTo(19.99);
    assertThat(attribute(DataTypes.DECIMAL(20, 2), price, "string")).isEqualTo("19.99");
    assertThat(attribute(DataTypes.DECIMAL(4, 2), price, "decimal(5,3)")).isEqualTo(price);
    assertThat(attribute(DataTypes.TIME(), LocalTime.NOON, "string")).isEqualTo("12:00:00");
    assertThatThrownBy(() -> attribute(DataTypes.DECIMAL(4, 2), price, "decimal(4,3)"))
        .hasMessageContaining("needs an attribute of type decimal(4,2)");
    assertThatThrownBy(() ->
            attribute(DataTypes.ARRAY(DataTypes.INT()), Arrays.asList(1, null), "list<int32>"))
        .hasMessageContaining("attribute 'c': element 1 is null");
  }

  @Test
  void makesInstantsOfLocalTimestampsInTheZoneOfThePipeline() {
    assertThat(attribute(DataTypes.TIMESTAMP(9), DAY.atTime(13, 0, 0, 999), "timestamp"))
        .isEqualTo(NOON);
    assertThat(attribute(DataTypes.TIMESTAMP_LTZ(6), NOON, "timestamp_ntz"))
        .as("and back, for a column that gains a zone")
        .isEqualTo(DAY.atTime(13, 0));
  }

  @Test
  void writesNestedValuesAndColumnsWithoutAttributeAsJson() {
    assertThat(attribute(NESTED, Arrays.asList(Map.of(1, new byte[] {1}), null), "json"))
        .isEqualTo("{\"sizes\":{\"1\":\"AQ==\"},\"day\":null}");
    ArrayData days = new GenericArrayData(new int[] {(int) DAY.toEpochDay()});
    assertThat(new Values(ZoneId.of("UTC")).plain(DataTypes.ARRAY(DataTypes.DATE()), days))
        .isEqualTo(List.of("2026-01-02"));
    Column odd = Column.physicalColumn("_at", DataTypes.TIMESTAMP_LTZ(3));
    TableShape table = table(Map.of("sink.extra-columns", "more"), FLOATS, odd);
    CollectionSchema collection = collection(new Attribute("more", ScalarType.JSON));
    assertThat(attributes(convert(table, collection, "a", EAST, NOON)))
        .isEqualTo(Map.of("more", "{\"_at\":\"2026-01-02T12:00:00Z\"}"));
  }
}
