package io.vicinal.spark.verify;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.client.verify.ComparedColumns;
import io.vicinal.spark.columns.ColumnNames;
import io.vicinal.spark.columns.SparkTypes;
import io.vicinal.spark.columns.SparseVectors;
import io.vicinal.spark.columns.StoredTypes;
import io.vicinal.spark.interop.Seqs;
import io.vicinal.spark.interop.Spark40;
import io.vicinal.spark.sync.StoredModel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.util.CharVarcharUtils;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.MapType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;

/**
 * Reads a table or a query in the names and types of the target, as an INSERT by name does.
 *
 * @param text the table's name or the query
 * @param lackingFields the paths of the target's struct fields that the source's structs lack
 */
record Source(String text, ComparedColumns columns, List<String> lackingFields, HashedRows rows) {
  private static final Pattern TABLE_NAME = Pattern.compile("(?:[\\w.]++|`[^`]*+`)++");

  /**
   * Analyzes the source, and leaves out the columns that the target lacks.
   *
   * @param embedded text columns by vector field, beside those that the target declares
   * @param model measures the chunks, if the source has documents
   */
  static Source resolve(
      String text, CollectionSpec target, Map<String, String> embedded, StoredModel model) {
    SparkSession session = SparkSession.active();
    // The parentheses refuse a statement that is no query.
    Dataset<Row> given =
        session.sql(
            "SELECT * FROM "
                + (TABLE_NAME.matcher(text.strip()).matches() ? text : "(" + text + "\n)"));
    CollectionSchema schema = target.schema();
    Dataset<Row> rows = ChunkRows.of(converted(given, schema), target, model);
    Map<String, String> texts = new HashMap<>(StoredModel.syncedTexts(schema));
    texts.putAll(embedded);
    ComparedColumns columns = ComparedColumns.of(schema, Set.of(rows.columns()), texts);
    CollectionSpec spec = new CollectionSpec(target.name(), columns.sourceSchema(schema), 1);
    List<String> lacking = new ArrayList<>();
    StructType table = SparkTypes.table(schema);
    for (StructField column : given.schema().fields()) {
      ColumnNames.find(table, column.name())
          .filter(own -> schema.findAttribute(own.name()).isPresent())
          .ifPresent(own -> findLacking(column.dataType(), own.dataType(), own.name(), lacking));
    }
    return new Source(
        text, columns, lacking, HashedRows.of(rows, spec, columns.fields(), new TreeMap<>()));
  }

  private static Dataset<Row> converted(Dataset<Row> given, CollectionSchema schema) {
    StructType table = SparkTypes.table(schema);
    List<Column> renamed = new ArrayList<>();
    StructType types = new StructType();
    for (StructField column : given.schema().fields()) {
      Optional<StructField> own = ColumnNames.find(table, column.name());
      if (own.isPresent()) {
        renamed.add(functions.col(ColumnNames.quoted(column.name())).as(own.get().name()));
        types = types.add(own.get().name(), writtenType(column.dataType(), own.get(), schema));
      }
    }
    return padded(
        cast(
            given.select(renamed.toArray(Column[]::new)),
            CharVarcharUtils.replaceCharVarcharWithStringInSchema(types)),
        types);
  }

  /**
   * Applies {@link Dataset#to} only to the columns of another type. It would copy every array with
   * an interpreted lambda, which for vectors costs many times as much as reading them.
   */
  private static Dataset<Row> cast(Dataset<Row> rows, StructType types) {
    List<NamedExpression> casts =
        Seqs.toList(((Project) rows.to(types).queryExecution().analyzed()).projectList());
    Column[] columns = new Column[types.size()];
    for (int i = 0; i < columns.length; i++) {
      StructField given = rows.schema().fields()[i];
      columns[i] =
          given.dataType().asNullable().equals(types.fields()[i].dataType().asNullable())
              ? functions.col(ColumnNames.quoted(given.name()))
              : Spark40.column((Expression) casts.get(i));
    }
    return rows.select(columns);
  }

  /** The writer converts vectors itself, and also checks for nulls. */
  private static DataType writtenType(DataType given, StructField own, CollectionSchema schema) {
    boolean isDense =
        schema.findVectorField(own.name()).isPresent()
            && StoredTypes.vectorElements(given).isPresent();
    boolean isSparse = schema.findSparseField(own.name()).isPresent() && SparseVectors.fits(given);
    if (isDense || isSparse) {
      return given;
    }
    return own.dataType().asNullable();
  }

  /** Collects the fields of structs that Spark will fill with null. */
  private static void findLacking(DataType given, DataType own, String path, List<String> lacking) {
    if (given instanceof ArrayType array && own instanceof ArrayType wanted) {
      findLacking(array.elementType(), wanted.elementType(), path, lacking);
    } else if (given instanceof MapType map && own instanceof MapType wanted) {
      findLacking(map.keyType(), wanted.keyType(), path, lacking);
      findLacking(map.valueType(), wanted.valueType(), path, lacking);
    } else if (given instanceof StructType struct && own instanceof StructType wanted) {
      for (StructField field : wanted.fields()) {
        String child = path + "." + field.name();
        ColumnNames.find(struct, field.name())
            .ifPresentOrElse(
                found -> findLacking(found.dataType(), field.dataType(), child, lacking),
                () -> lacking.add(child));
      }
    }
  }

  /** Applies the lengths of CHAR and VARCHAR. */
  private static Dataset<Row> padded(Dataset<Row> rows, StructType types) {
    List<Expression> values = List.copyOf(Seqs.toList(rows.queryExecution().analyzed().output()));
    Column[] columns = new Column[values.size()];
    for (int i = 0; i < columns.length; i++) {
      StructField field = types.fields()[i];
      Expression value =
          CharVarcharUtils.hasCharVarchar(field.dataType())
              ? CharVarcharUtils.stringLengthCheck(values.get(i), field.dataType())
              : values.get(i);
      columns[i] = Spark40.column(value).as(field.name());
    }
    return rows.select(columns);
  }
}
