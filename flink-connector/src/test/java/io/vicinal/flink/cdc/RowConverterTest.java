package io.vicinal.flink.cdc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.DenseVector;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorRecord;
import java.math.BigDecimal;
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
  private static final List<Float> EAST = List.of(1f, 0f);
  private static final Instant NOON = Instant.parse("2026-01-02T12:00:00Z");
  private static final LocalDate DAY = LocalDate.of(2026, 1, 2);

  /** The change for a row of a key, a vector and one more column, in a collection made for it. */
  private static Mutation convert(
      Map<String, String> more, DataType vector, Column column, @Nullable Object... values) {
    Map<String, String> options = new HashMap<>(more);
    options.putAll(Map.of("uri", "grpc://nowhere:1", "vector.v.dimension", "2"));
    Schema schema =
        Schema.newBuilder()
            .physicalColumn("id", DataTypes.STRING().notNull())
            .physicalColumn("v", vector)
            .column(column)
            .primaryKey("id")
            .build();
    TableShape table = new TableShape(schema, Destination.of(options, ZoneId.of("Europe/Berlin")));
    RowConverter converter = new RowConverter(table);
    converter.open(table.newSchema());
    RecordData row = new Rows(TableId.tableId("t"), schema).row(values);
    Mutation mutation = converter.convert(new RowConverter.Change(row, false));
    mutation.check(table.newSchema());
    return mutation;
  }

  private static Mutation withVector(
      Map<String, String> options, DataType type, @Nullable Object value) {
    return convert(options, type, Column.physicalColumn("c", DataTypes.INT()), "a", value, null);
  }

  private static @Nullable Object attribute(DataType type, @Nullable Object value) {
    Mutation mutation =
        convert(Map.of(), FLOATS, Column.physicalColumn("c", type), "a", EAST, value);
    return ((Mutation.Upsert) mutation).record().attributes().get("c");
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
    assertThat(withVector(Map.of("sink.null-vectors", "delete"), FLOATS, null))
        .isEqualTo(new Mutation.Delete(RecordId.of("a")));
  }

  @Test
  void keepsNumbersExactAndNullsNull() {
    assertThat(attribute(DataTypes.SMALLINT(), (short) 7)).isEqualTo(7);
    assertThat(attribute(DataTypes.INT().notNull(), null)).isNull();
    assertThat(attribute(DataTypes.DECIMAL(15, 2), new BigDecimal("19.99"))).isEqualTo(19.99);
    assertThat(attribute(DataTypes.DECIMAL(20, 1), new BigDecimal("1234567890123456789.1")))
        .isEqualTo("1234567890123456789.1");
    assertThatThrownBy(() -> attribute(DataTypes.ARRAY(DataTypes.INT()), Arrays.asList(1, null)))
        .hasMessageContaining("attribute 'c': element 1 is null");
  }

  @Test
  void readsLocalTimestampsInTheZoneOfThePipeline() {
    assertThat(attribute(DataTypes.TIMESTAMP(9), DAY.atTime(13, 0, 0, 999))).isEqualTo(NOON);
    assertThat(attribute(DataTypes.TIMESTAMP_LTZ(3), NOON)).isEqualTo(NOON);
    assertThat(attribute(DataTypes.TIME(), LocalTime.NOON)).isEqualTo("12:00:00");
    assertThat(attribute(DataTypes.DATE(), DAY)).isEqualTo(DAY);
    ArrayData days = new GenericArrayData(new int[] {(int) DAY.toEpochDay()});
    assertThat(new Values(ZoneId.of("UTC")).plain(DataTypes.ARRAY(DataTypes.DATE()), days))
        .isEqualTo(List.of("2026-01-02"));
  }

  @Test
  void writesNestedValuesAndColumnsOfOtherNamesAsJson() {
    DataType nested =
        DataTypes.ROW(
            DataTypes.FIELD("sizes", DataTypes.MAP(DataTypes.INT(), DataTypes.BYTES())),
            DataTypes.FIELD("day", DataTypes.DATE()));
    assertThat(attribute(nested, Arrays.asList(Map.of(1, new byte[] {1}), null)))
        .isEqualTo("{\"sizes\":{\"1\":\"AQ==\"},\"day\":null}");
    Column odd = Column.physicalColumn("_at", DataTypes.TIMESTAMP_LTZ(3));
    Mutation mutation = convert(Map.of("sink.extra-columns", "more"), FLOATS, odd, "a", EAST, NOON);
    assertThat(((Mutation.Upsert) mutation).record().attributes())
        .isEqualTo(Map.of("more", "{\"_at\":\"2026-01-02T12:00:00Z\"}"));
  }
}
