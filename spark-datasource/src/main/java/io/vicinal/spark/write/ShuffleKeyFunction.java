package io.vicinal.spark.write;

import io.vicinal.api.CollectionSchema;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.catalog.Identifier;
import org.apache.spark.sql.connector.catalog.functions.BoundFunction;
import org.apache.spark.sql.connector.catalog.functions.ScalarFunction;
import org.apache.spark.sql.connector.catalog.functions.UnboundFunction;
import org.apache.spark.sql.connector.expressions.Expressions;
import org.apache.spark.sql.connector.expressions.Transform;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;

/**
 * {@link ShuffleKeys} as a function of the id and the number of tasks. A write can only name what
 * it wants its rows shuffled by; Spark then asks the catalog of the table for it.
 */
public final class ShuffleKeyFunction implements UnboundFunction {
  private static final long serialVersionUID = 1L;

  private static final String NAME = "_shuffle_key";

  /** What Spark asks for. */
  public static final Identifier IDENTIFIER = Identifier.of(new String[0], NAME);

  /** Its call for the id of a row. */
  static Transform call(int tasks) {
    return Expressions.apply(
        NAME, Expressions.column(CollectionSchema.ID), Expressions.literal(tasks));
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public String description() {
    return "what the rows of a write are shuffled by; not for queries";
  }

  @Override
  public BoundFunction bind(StructType arguments) {
    return new Bound(arguments.fields()[0].dataType());
  }

  private static final class Bound implements ScalarFunction<Integer> {
    private static final long serialVersionUID = 1L;

    private final DataType idType;
    private transient @Nullable ShuffleKeys known;

    Bound(DataType idType) {
      this.idType = idType;
    }

    @Override
    public String name() {
      return NAME;
    }

    @Override
    public DataType[] inputTypes() {
      return new DataType[] {idType, DataTypes.IntegerType};
    }

    @Override
    public DataType resultType() {
      return DataTypes.IntegerType;
    }

    @Override
    public Integer produceResult(InternalRow arguments) {
      int tasks = arguments.getInt(1);
      ShuffleKeys keys = known;
      if (keys == null || keys.tasks() != tasks) {
        keys = new ShuffleKeys(tasks);
        known = keys;
      }
      return keys.of(arguments.get(0, idType));
    }

    /** How plans show it. */
    @Override
    public String toString() {
      return NAME;
    }
  }
}
