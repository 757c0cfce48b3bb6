package io.vicinal.flink.cdc;

import static java.util.Map.entry;
import static org.apache.flink.cdc.common.types.DataTypes.ARRAY;
import static org.apache.flink.cdc.common.types.DataTypes.BIGINT;
import static org.apache.flink.cdc.common.types.DataTypes.BOOLEAN;
import static org.apache.flink.cdc.common.types.DataTypes.BYTES;
import static org.apache.flink.cdc.common.types.DataTypes.CHAR;
import static org.apache.flink.cdc.common.types.DataTypes.DATE;
import static org.apache.flink.cdc.common.types.DataTypes.DECIMAL;
import static org.apache.flink.cdc.common.types.DataTypes.DOUBLE;
import static org.apache.flink.cdc.common.types.DataTypes.FLOAT;
import static org.apache.flink.cdc.common.types.DataTypes.INT;
import static org.apache.flink.cdc.common.types.DataTypes.MAP;
import static org.apache.flink.cdc.common.types.DataTypes.ROW;
import static org.apache.flink.cdc.common.types.DataTypes.SMALLINT;
import static org.apache.flink.cdc.common.types.DataTypes.STRING;
import static org.apache.flink.cdc.common.types.DataTypes.TIME;
import static org.apache.flink.cdc.common.types.DataTypes.TIMESTAMP;
import static org.apache.flink.cdc.common.types.DataTypes.TIMESTAMP_LTZ;
import static org.apache.flink.cdc.common.types.DataTypes.TIMESTAMP_TZ;
import static org.apache.flink.cdc.common.types.DataTypes.TINYINT;
import static org.apache.flink.cdc.common.types.DataTypes.VARCHAR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.flink.Warnings;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.flink.cdc.common.data.RecordData;
import org.apache.flink.cdc.common.event.TableId;
import org.apache.flink.cdc.common.schema.Column;
import org.apache.flink.cdc.common.types.DataType;
import org.assertj.core.api.AbstractThrowableAssert;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks rows that Flink CDC's own writer has made, against their schema and against others. */
@Tag("layer")
final class RowCheckTest {
  private static final BigDecimal PRICE = new BigDecimal("19.99");

  @Test
  void acceptsEveryTypeAsItIsDeclared() {
    Map.<DataType, Object>ofEntries(
            entry(BOOLEAN(), true),
            entry(TINYINT(), (byte) -1),
            entry(SMALLINT(), (short) -2),
            entry(INT(), -3),
            entry(BIGINT(), Long.MIN_VALUE),
            entry(FLOAT(), -1.5f),
            entry(DOUBLE(), -0.1),
            entry(DECIMAL(18, 2), PRICE.negate()),
            entry(DECIMAL(19, 2), PRICE),
            entry(CHAR(1), ""),
            entry(VARCHAR(7), "seven 7"),
            entry(STRING(), "more than a slot holds"),
            entry(BYTES(), new byte[8]),
            entry(DATE(), LocalDate.of(1900, 1, 1)),
            entry(TIME(6), LocalTime.NOON),
            entry(TIMESTAMP(3), LocalDateTime.of(2026, 1, 1, 0, 0)),
            entry(TIMESTAMP_LTZ(9), Instant.ofEpochSecond(1, 1)),
            entry(TIMESTAMP_TZ(0), Instant.EPOCH.atZone(ZoneOffset.UTC)),
            entry(ARRAY(INT()), List.of()),
            entry(ARRAY(FLOAT()), Collections.nCopies(33, 1f)),
            entry(ARRAY(DOUBLE()), Arrays.asList(1.0, null)),
            entry(ARRAY(DECIMAL(38, 2)), List.of(PRICE)),
            entry(MAP(STRING(), INT()), Map.of("a", 1)),
            entry(ROW(STRING()), List.of("a")))
        .forEach((type, value) -> {
          assertReading(type, type, value).doesNotThrowAnyException();
          assertReading(type, type, null).doesNotThrowAnyException();
        });
  }

  @Test
  void acceptsAWiderIntegerWhileItsValueFits() {
    assertReading(TINYINT(), SMALLINT(), (short) -5).doesNotThrowAnyException();
    assertReading(INT(), BIGINT(), -5L).doesNotThrowAnyException();
    assertReading(INT(), BIGINT(), 1L << 40).hasStackTraceContaining("column `c` INT");
  }

  @Test
  void refusesValuesOfOtherTypes() {
    Stream.of(
            assertReading(FLOAT(), DOUBLE(), 0.1),
            assertReading(INT(), STRING(), "a"),
            assertReading(STRING(), INT(), 7),
            assertReading(BIGINT(), STRING(), "more than a slot holds"),
            assertReading(DECIMAL(10, 2), DECIMAL(20, 2), PRICE),
            assertReading(TIMESTAMP(), DATE(), LocalDate.EPOCH),
            assertReading(ARRAY(FLOAT()), ARRAY(DOUBLE()), List.of(1.0, 2.0, 3.0)))
        .forEach(error -> error.hasStackTraceContaining("altered without a schema event"));
  }

  /** The PostgreSQL source declares 38 digits, and writes each value with its own. */
  @Test
  void namesTheSettingForANumericWithoutPrecision() {
    Stream.of(
            assertReading(DECIMAL(38, 0), DECIMAL(4, 2), PRICE),
            assertReading(DECIMAL(38, 0), DECIMAL(1, 0), BigDecimal.ONE),
            assertReading(ARRAY(DECIMAL(38, 0)), ARRAY(DECIMAL(10, 0)), List.of(BigDecimal.TEN)))
        .forEach(error -> error.hasStackTraceContaining("debezium.decimal.handling.mode"));
  }

  @Test
  void refusesANumericThatWasWrittenAsText() {
    for (String text :
        List.of("1.50", "12345.67", "1234567.89", "-123456789012345", "1.2345E-10")) {
      assertReading(DECIMAL(38, 0), STRING(), text).hasStackTraceContaining("Cannot read a row");
    }
    for (String number : List.of("49", "9".repeat(22), "-" + "9".repeat(38))) {
      assertReading(DECIMAL(38, 0), DECIMAL(38, 0), new BigDecimal(number))
          .doesNotThrowAnyException();
    }
  }

  @Test
  void warnsOfColumnsWhoseScaleMayBeLost() {
    List<Column> columns =
        List.of(
            Column.physicalColumn("ratio", DECIMAL(38, 0).notNull()),
            Column.physicalColumn("price", DECIMAL(38, 2)));
    try (Warnings warnings = Warnings.of(RowCheck.class.getName())) {
      new RowCheck(TableId.tableId("t"), columns, Destination.UnannouncedColumns.FAIL)
          .warnOfUnknownScales();

      assertThat(warnings.containing("decimal point"))
          .singleElement()
          .asString()
          .contains("ratio", "debezium.decimal.handling.mode");
    }
  }

  @Test
  void passesOverMoreFieldsOnlyIfAsked() {
    RecordData row = Rows.record(List.of(INT(), STRING()), new Object[] {1, "a new column"});

    assertThatThrownBy(() -> check(INT(), Destination.UnannouncedColumns.FAIL, row))
        .hasStackTraceContaining("2 fields for the 1 columns [c]")
        .hasStackTraceContaining("sink.unannounced-columns: ignore");
    assertThatCode(() -> check(INT(), Destination.UnannouncedColumns.IGNORE, row))
        .doesNotThrowAnyException();
  }

  private static AbstractThrowableAssert<?, ?> assertReading(
      DataType declared, DataType written, @Nullable Object value) {
    RecordData row = Rows.record(List.of(written), new Object[] {value});
    return assertThatCode(() -> check(declared, Destination.UnannouncedColumns.FAIL, row))
        .as("%s as %s", written, declared);
  }

  private static void check(DataType type, Destination.UnannouncedColumns extra, RecordData row) {
    new RowCheck(TableId.tableId("t"), List.of(Column.physicalColumn("c", type)), extra).check(row);
  }
}
