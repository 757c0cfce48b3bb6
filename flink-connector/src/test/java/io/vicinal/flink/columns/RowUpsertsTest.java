package io.vicinal.flink.columns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.vicinal.api.ElementType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.Precision;
import io.vicinal.api.VectorField;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.flink.batch.DirectConverter;
import io.vicinal.flink.columns.TableColumns.Column;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.flink.table.data.GenericArrayData;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.FloatType;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.VarCharType;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The short way of rows into a batch, against the long one. */
final class RowUpsertsTest {
  private static final int DIMENSION = 768;
  private static final TableColumns TABLE =
      new TableColumns(
          List.of(
              new Column("name", new VarCharType(VarCharType.MAX_LENGTH)),
              new Column("v", new ArrayType(new FloatType())),
              new Column("n", new BigIntType()),
              new Column("text", new VarCharType(VarCharType.MAX_LENGTH)),
              new Column("tags", new ArrayType(new IntType()))),
          List.of("name"),
          Map.of("v", new VectorOptions(DIMENSION, Metric.COSINE, null, false)));

  private final WriteBatches layout = WriteBatches.of(TABLE.newSchema());
  private final RootAllocator allocator = new RootAllocator();
  private final VectorSchemaRoot batch = VectorSchemaRoot.create(layout.schema(), allocator);
  private final RowMutations converter = new RowMutations(TABLE, WriteMode.UPSERT, Set.of());

  @BeforeEach
  void open() {
    converter.open(TABLE.newSchema());
    batch.allocateNew();
  }

  @AfterEach
  void close() {
    batch.close();
    allocator.close();
  }

  @Test
  void writesWhatTheLongWayDoesAndKeepsNullsNull() {
    List<RowData> rows =
        List.of(
            row(),
            with(with(row(), 2, null), 3, null),
            with(row(), 3, StringData.fromString("")),
            with(row(), 4, new GenericArrayData(new int[] {1, 2})));

    for (int i = 0; i < rows.size(); i++) {
      assertThat(converter.measure(rows.get(i))).isGreaterThan(Float.BYTES * DIMENSION);
      converter.write(rows.get(i), batch, i);
    }
    batch.setRowCount(rows.size());

    assertThat(layout.decode(batch)).isEqualTo(rows.stream().map(converter::convert).toList());
  }

  @Test
  void leavesAllThatIsDoubtfulToTheLongWay() {
    float[] infinite = new float[DIMENSION];
    infinite[5] = Float.POSITIVE_INFINITY;
    GenericRowData deletion = row();
    deletion.setRowKind(RowKind.DELETE);

    assertThat(
            List.of(
                deletion,
                with(row(), 0, null),
                with(row(), 0, StringData.fromString("")),
                with(row(), 0, StringData.fromString("x".repeat(1025))),
                with(row(), 3, StringData.fromBytes(new byte[] {'a', (byte) 0xc3})),
                with(row(), 1, null),
                with(row(), 1, new GenericArrayData(new float[] {1})),
                with(row(), 1, new GenericArrayData(new float[DIMENSION])),
                with(row(), 1, new GenericArrayData(new Float[DIMENSION])),
                with(row(), 1, new GenericArrayData(infinite))))
        .allMatch(row -> converter.measure(row) == DirectConverter.NOT_DIRECT);
  }

  @Test
  void leavesWhatFloat16CannotHoldToTheCheckOfEachRecord() {
    VectorField field = VectorField.of("v", 2, Metric.COSINE).with(Precision.FLOAT16);
    DirectColumn column = new DirectColumn.Components(field, ElementType.FLOAT32);

    assertThat(
            Stream.of(
                new float[] {1, -70_000}, new float[] {1e-9f, 0}, new float[] {1e-9f, 65_504}))
        .map(vector -> column.measure(GenericRowData.of(new GenericArrayData(vector)), 0))
        .containsExactly(DirectConverter.NOT_DIRECT, DirectConverter.NOT_DIRECT, 2L * Float.BYTES);
  }

  @Test
  void refusesTextThatIsNotUtf8InPlaceOfChangingIt() {
    StringData cut = StringData.fromBytes(new byte[] {'a', (byte) 0xc3});
    for (int position : new int[] {0, 3}) {
      assertThatThrownBy(() -> converter.convert(with(row(), position, cut)))
          .hasMessageContaining("is not UTF-8");
    }
    StringData marked = StringData.fromString("a\uFFFD");
    assertThat(converter.convert(with(row(), 0, marked)).id()).hasToString("a\uFFFD");
  }

  @Test
  void aRetractedPatchTakesItsAttributesAndLeavesTheRecord() {
    RowMutations patches = new RowMutations(TABLE, WriteMode.PATCH, Set.of());
    patches.open(TABLE.newSchema());
    GenericRowData before = row();
    before.setRowKind(RowKind.UPDATE_BEFORE);

    assertThat(patches.convert(before))
        .isInstanceOfSatisfying(
            Mutation.Patch.class,
            patch ->
                assertThat(patch.fields())
                    .isEqualTo(patch.removed())
                    .containsOnly("n", "text", "tags"));
  }

  @Test
  void aRetractedMergeClearsItsColumnsButNotTheVersion() {
    RowMutations merges = new RowMutations(TABLE, WriteMode.MERGE, Set.of("tags"));
    merges.open(TABLE.newSchema().withVersionField("n"));
    GenericRowData before = row();

    before.setRowKind(RowKind.UPDATE_BEFORE);
    Mutation.Patch patch = (Mutation.Patch) merges.convert(before);
    assertThat(patch.removed()).containsOnly("text");
    assertThat(patch.changes().attributes()).isEqualTo(Map.of("n", 1_000L));

    before.setRowKind(RowKind.DELETE);
    assertThat(merges.convert(before))
        .as("with a required vector")
        .isInstanceOf(Mutation.Delete.class);
  }

  @Test
  void aDeleteHasTheVersionOfItsRowAndTheFirstHalfOfAnUpdateHasNone() {
    RowMutations plain = new RowMutations(TABLE, WriteMode.UPSERT, Set.of());
    RowMutations upserts =
        new RowMutations(TABLE, WriteMode.UPSERT, Set.of(), new Removals(Set.of(RowKind.DELETE)));
    for (RowMutations each : List.of(plain, upserts)) {
      each.open(TABLE.newSchema().withVersionField("n").withTombstoneRetention(Duration.ofDays(1)));
    }
    GenericRowData gone = row();

    gone.setRowKind(RowKind.DELETE);
    assertThat(((Mutation.Delete) plain.convert(gone)).version()).isEmpty();
    assertThat(((Mutation.Delete) upserts.convert(gone)).version()).hasValue(1_000);
    gone.setRowKind(RowKind.UPDATE_BEFORE);
    assertThat(((Mutation.Delete) upserts.convert(gone)).version()).isEmpty();
  }

  @Test
  void makesNoGarbageOfVectorsNumbersAndStrings() {
    RowData row = row();
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    int rows = 200;
    long before = 0;
    // The first round makes room.
    for (int round = 0; round < 2; round++) {
      batch.getFieldVectors().forEach(FieldVector::reset);
      before = threads.getCurrentThreadAllocatedBytes();
      for (int i = 0; i < rows; i++) {
        converter.measure(row);
        converter.write(row, batch, i);
      }
    }
    long bytes = threads.getCurrentThreadAllocatedBytes() - before;

    assertThat(bytes / rows).as("bytes for a row").isLessThan(16);
  }

  private static GenericRowData row() {
    float[] vector = new float[DIMENSION];
    Arrays.fill(vector, 0.5f);
    return GenericRowData.of(
        StringData.fromString("a"),
        new GenericArrayData(vector),
        1_000L,
        StringData.fromString("fünf"),
        null);
  }

  private static GenericRowData with(GenericRowData row, int position, @Nullable Object value) {
    row.setField(position, value);
    return row;
  }
}
