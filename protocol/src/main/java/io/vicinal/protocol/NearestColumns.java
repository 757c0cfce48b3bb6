package io.vicinal.protocol;

import io.vicinal.api.CollectionSchema;
import io.vicinal.arrow.ArrowSchemas;
import io.vicinal.protocol.search.GroupColumn;
import io.vicinal.protocol.search.HighlightColumn;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.arrow.vector.Float4Vector;
import org.apache.arrow.vector.IntVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.FloatingPointPrecision;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.FieldType;
import org.apache.arrow.vector.types.pojo.Schema;

/**
 * The columns of a stream of searches.
 *
 * <pre>
 * queries     vector: fixed_size_list or list of float32; a filter: utf8, if the command names its
 *             column; match: utf8, if the command has keywords, or reranks without a query; other
 *             columns are ignored
 * neighbours  _query: int32, _rank: int32, _distance: float32, id, the fields projected, any
 *             {@link HighlightColumn} and, where they are grouped, _group: as the attribute, last
 * </pre>
 *
 * <p>Neighbours come in the order of their queries, nearest first; where they are grouped, group by
 * group, the group of the nearest first. The names of the added columns give way to those of the
 * table; see {@link CollectionSchema#systemColumn}.
 */
public final class NearestColumns {
  /** The column of query vectors. A column named as the field searched will do as well. */
  public static final String VECTOR = "vector";

  /** The column of filters, as the Java client names it. */
  public static final String FILTER = "filter";

  /** The column of texts to match. */
  public static final String MATCH = "match";

  /** The number of the query, from 0, over all batches of the stream. */
  public static final String QUERY = "_query";

  /** The place of the neighbour among those of its query, from 0. */
  public static final String RANK = "_rank";

  /** The distance from the query. */
  public static final String DISTANCE = "_distance";

  private NearestColumns() {}

  /** The columns of batches of queries. */
  public static Schema queries(int dimension) {
    Field item = new Field("item", FieldType.notNullable(float32()), null);
    FieldType vector = FieldType.notNullable(new ArrowType.FixedSizeList(dimension));
    return new Schema(List.of(new Field(VECTOR, vector, List.of(item))));
  }

  /** The columns of batches of queries that may each have a {@value #FILTER}. */
  public static Schema filteredQueries(int dimension) {
    Field filter = Field.nullable(FILTER, new ArrowType.Utf8());
    return new Schema(List.of(queries(dimension).findField(VECTOR), filter));
  }

  /**
   * The columns of batches of queries with texts, all of which may be null.
   *
   * @param dimension of the vectors of a hybrid search; empty if queries have none
   */
  public static Schema textQueries(OptionalInt dimension) {
    List<Field> columns = new ArrayList<>();
    columns.add(Field.nullable(MATCH, new ArrowType.Utf8()));
    columns.add(Field.nullable(FILTER, new ArrowType.Utf8()));
    if (dimension.isPresent()) {
      Field vector = queries(dimension.getAsInt()).findField(VECTOR);
      columns.add(new Field(VECTOR, FieldType.nullable(vector.getType()), vector.getChildren()));
    }
    return new Schema(columns);
  }

  /** The columns of batches of neighbours. */
  public static Schema neighbors(CollectionSchema schema, SearchOptions options) {
    List<Field> columns = new ArrayList<>();
    columns.add(new Field(schema.systemColumn(QUERY), FieldType.notNullable(int32()), null));
    columns.add(new Field(schema.systemColumn(RANK), FieldType.notNullable(int32()), null));
    columns.add(new Field(schema.systemColumn(DISTANCE), FieldType.notNullable(float32()), null));
    columns.addAll(ArrowSchemas.records(schema, options.projection()).getFields());
    columns.addAll(highlights(schema, options).fields());
    group(schema, options).ifPresent(column -> columns.add(column.field()));
    return new Schema(columns);
  }

  /** The column of highlights in batches of neighbours. */
  public static HighlightColumn highlights(CollectionSchema schema, SearchOptions options) {
    return new HighlightColumn(schema, options.highlighted(schema));
  }

  /** The column {@value #QUERY} of a batch of neighbours. */
  public static IntVector queryNumbers(VectorSchemaRoot neighbors) {
    return (IntVector) neighbors.getVector(0);
  }

  /** The column {@value #RANK} of a batch of neighbours. */
  public static IntVector ranks(VectorSchemaRoot neighbors) {
    return (IntVector) neighbors.getVector(1);
  }

  /** The column {@value #DISTANCE} of a batch of neighbours. */
  public static Float4Vector distances(VectorSchemaRoot neighbors) {
    return (Float4Vector) neighbors.getVector(2);
  }

  /** The column of groups in batches of neighbours, if the search groups. */
  public static Optional<GroupColumn> group(CollectionSchema schema, SearchOptions options) {
    return options.grouping().map(grouping -> GroupColumn.of(schema, grouping));
  }

  private static ArrowType int32() {
    return new ArrowType.Int(Integer.SIZE, true);
  }

  private static ArrowType float32() {
    return new ArrowType.FloatingPoint(FloatingPointPrecision.SINGLE);
  }
}
