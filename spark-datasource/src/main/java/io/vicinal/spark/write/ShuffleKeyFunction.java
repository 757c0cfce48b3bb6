package io.vicinal.spark.write;

import io.vicinal.spark.columns.ColumnNames;
import io.vicinal.spark.interop.Seqs;
import io.vicinal.spark.interop.Spark40;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.ApplyFunctionExpression;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.connector.catalog.Identifier;
import org.apache.spark.sql.connector.catalog.functions.BoundFunction;
import org.apache.spark.sql.connector.catalog.functions.ScalarFunction;
import org.apache.spark.sql.connector.catalog.functions.UnboundFunction;
import org.apache.spark.sql.connector.expressions.Expressions;
import org.apache.spark.sql.connector.expressions.Transform;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;

/**
 * {@link ShuffleKeys} as a function of the key's columns and the number of tasks. A write can only
 * name what it wants its rows shuffled by; Spark then asks the catalog of the table for it.
 */
public final class ShuffleKeyFunction implements UnboundFunction {
  private static final long serialVersionUID = 1L;

  private static final String NAME = "_shuffle_key";

  /** What Spark asks for. */
  public static final Identifier IDENTIFIER = Identifier.of(new String[0], NAME);

  /** Its call for the key of a row, as a write asks for it. */
  static Transform call(List<String> key, int tasks) {
    return Expressions.apply(
        NAME,
        Stream.<org.apache.spark.sql.connector.expressions.Expression>concat(
                key.stream().map(ColumnNames::quoted).map(Expressions::column),
                Stream.of(Expressions.literal(tasks)))
            .toArray(org.apache.spark.sql.connector.expressions.Expression[]::new));
  }

  /** The same as a column of some rows. */
  public static Column column(Dataset<Row> rows, List<String> key, int tasks) {
    List<Attribute> output = Seqs.toList(rows.queryExecution().analyzed().output());
    List<Attribute> columns = key.stream().map(rows.schema()::fieldIndex).map(output::get).toList();
    return Spark40.column(
        new ApplyFunctionExpression(
            new Bound(columns.stream().map(Attribute::dataType).toList()),
            Seqs.<Expression>concat(
                columns, List.of(Literal.create(tasks, DataTypes.IntegerType)))));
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
    return new Bound(
        Arrays.stream(arguments.fields())
            .limit(arguments.length() - 1)
            .map(StructField::dataType)
            .toList());
  }

  private static final class Bound implements ScalarFunction<Integer> {
    private static final long serialVersionUID = 1L;

    @SuppressWarnings("serial") // Stream.toList gives a serializable one.
    private final List<DataType> keyTypes;

    private transient @Nullable ShuffleKeys known;

    Bound(List<DataType> keyTypes) {
      this.keyTypes = keyTypes;
    }

    @Override
    public String name() {
      return NAME;
    }

    @Override
    public DataType[] inputTypes() {
      return Stream.concat(keyTypes.stream(), Stream.of(DataTypes.IntegerType))
          .toArray(DataType[]::new);
    }

    @Override
    public DataType resultType() {
      return DataTypes.IntegerType;
    }

    @Override
    public Integer produceResult(InternalRow arguments) {
      int tasks = arguments.getInt(keyTypes.size());
      ShuffleKeys keys = known;
      if (keys == null || keys.tasks() != tasks) {
        keys = new ShuffleKeys(keyTypes, tasks);
        known = keys;
      }
      return keys.of(arguments);
    }

    /** How plans show it. */
    @Override
    public String toString() {
      return NAME;
    }
  }
}
