package io.vicinal.server.flight.scan;

import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Projection;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SortField;
import io.vicinal.api.internal.scan.RecordOrder;
import io.vicinal.arrow.ArrowSchemas;
import io.vicinal.arrow.ColumnValues;
import io.vicinal.protocol.AggregateJson;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.Schema;
import org.jspecify.annotations.Nullable;

/** Reduces a scan to one row of counts, minima and maxima. */
final class Aggregates implements Reduction.Blocking {
  private final List<Aggregate> aggregates;

  Aggregates(CollectionSchema schema, List<AggregateJson> wanted) {
    this.aggregates = wanted.stream().map(each -> aggregate(schema, each)).toList();
    fields().check(schema);
  }

  private static Aggregate aggregate(CollectionSchema schema, AggregateJson wanted) {
    // Every record has an id.
    String field =
        RecordOrder.storedName(
            schema, Objects.requireNonNullElse(wanted.field(), schema.idColumn()));
    Accumulator accumulator =
        switch (wanted.function()) {
          case COUNT -> new Count();
          case MIN -> new Extreme(RecordOrder.Column.of(schema, SortField.ascending(field)));
          case MAX -> new Extreme(RecordOrder.Column.of(schema, SortField.descending(field)));
        };
    return new Aggregate(wanted.column(), field, accumulator);
  }

  @Override
  public Projection fields() {
    return Projection.of(aggregates.stream().map(Aggregate::field).toArray(String[]::new));
  }

  @Override
  public Schema columns() {
    return new Schema(aggregates.stream().map(Aggregate::column).toList());
  }

  @Override
  public void add(VectorSchemaRoot batch) {
    aggregates.forEach(each -> each.accumulator().add(batch.getVector(each.field())));
  }

  @Override
  public BatchSource result(BufferAllocator allocator) {
    return new OneRow(VectorSchemaRoot.create(columns(), allocator));
  }

  private record Aggregate(String name, String field, Accumulator accumulator) {
    Field column() {
      return ArrowSchemas.column(name, accumulator.type());
    }
  }

  /** An aggregate of the values seen so far. */
  private interface Accumulator {
    AttributeType type();

    void add(FieldVector values);

    @Nullable Object value();
  }

  private static final class Count implements Accumulator {
    private long count;

    @Override
    public AttributeType type() {
      return ScalarType.INT64;
    }

    @Override
    public void add(FieldVector values) {
      count += values.getValueCount() - values.getNullCount();
    }

    @Override
    public Object value() {
      return count;
    }
  }

  /** The first value in an order. */
  private static final class Extreme implements Accumulator {
    private final RecordOrder.Column field;
    private @Nullable Object first;
    private byte[] firstKey = {};

    Extreme(RecordOrder.Column field) {
      this.field = field;
    }

    @Override
    public AttributeType type() {
      return field.type();
    }

    @Override
    public void add(FieldVector values) {
      for (int row = 0; row < values.getValueCount(); row++) {
        if (!values.isNull(row)) {
          offer(ColumnValues.read(field.type(), values, row));
        }
      }
    }

    private void offer(Object value) {
      byte[] key = field.key(value);
      if (first == null || Arrays.compareUnsigned(key, firstKey) < 0) {
        first = value;
        firstKey = key;
      }
    }

    @Override
    public @Nullable Object value() {
      return first;
    }
  }

  private final class OneRow implements BatchSource {
    private final VectorSchemaRoot root;
    private boolean sent;

    OneRow(VectorSchemaRoot root) {
      this.root = root;
    }

    @Override
    public VectorSchemaRoot root() {
      return root;
    }

    @Override
    public boolean loadNext() {
      if (sent) {
        return false;
      }
      for (int column = 0; column < aggregates.size(); column++) {
        Accumulator accumulator = aggregates.get(column).accumulator();
        Object value = accumulator.value();
        if (value != null) {
          ColumnValues.write(accumulator.type(), root.getVector(column), 0, value);
        }
      }
      root.setRowCount(1);
      sent = true;
      return true;
    }

    @Override
    public void close() {
      root.close();
    }
  }
}
