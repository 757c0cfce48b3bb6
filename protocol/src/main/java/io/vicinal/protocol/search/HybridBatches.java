package io.vicinal.protocol.search;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vicinal.api.BranchRank;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.FusedBranch;
import io.vicinal.api.FusedGroup;
import io.vicinal.api.FusedNeighbor;
import io.vicinal.api.FusedRequest;
import io.vicinal.api.SearchStatistics;
import io.vicinal.arrow.RecordBatches;
import io.vicinal.protocol.json.Json;
import io.vicinal.protocol.records.ResponseColumns;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.arrow.vector.Float4Vector;
import org.apache.arrow.vector.Float8Vector;
import org.apache.arrow.vector.IntVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.FloatingPointPrecision;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.FieldType;
import org.apache.arrow.vector.types.pojo.Schema;

/**
 * The neighbours of a fused search as rows of Arrow batches, and back; the best first.
 *
 * <pre>
 * _score: float64, of each branch _rank_0: int32 and _distance_0: float32, which are null where
 * it did not find the neighbour, id, the fields projected, any {@link HighlightColumn} and,
 * where they are grouped, _group_score: float64 and the {@link GroupColumn}
 * </pre>
 *
 * <p>How the search went is in the metadata of the schema. Immutable; the batches are the caller's.
 */
public final class HybridBatches {
  /** The column of scores. */
  public static final String SCORE = "_score";

  private static final String GROUP_SCORE = "_group_score";
  private static final String RANK = "_rank_";
  private static final String DISTANCE = "_distance_";
  private static final String COMPUTATIONS = "vicinal.distance-computations";
  private static final String PLAN = "vicinal.plan";
  private static final String READ = "vicinal.read";

  private final CollectionSchema collection;
  private final RecordBatches records;
  private final HighlightColumn highlights;
  private final Optional<GroupColumn> groups;
  private final int branches;

  private HybridBatches(CollectionSchema collection, FusedRequest request) {
    this.collection = collection;
    this.records = RecordBatches.of(collection, request.projection());
    this.highlights =
        new HighlightColumn(
            collection,
            request.branches().stream()
                .filter(branch -> MatchKeys.of(branch.query()).highlight() != null)
                .map(FusedBranch::vectorField)
                .distinct()
                .toList());
    this.groups = request.grouping().map(grouping -> GroupColumn.of(collection, grouping));
    this.branches = request.branches().size();
  }

  /** The batches of a request that fits the schema. */
  public static HybridBatches of(CollectionSchema collection, FusedRequest request) {
    return new HybridBatches(collection, request);
  }

  /** The columns, and how the search went. */
  public Schema schema(SearchStatistics statistics) {
    List<Field> columns = new ArrayList<>();
    columns.add(score(SCORE));
    for (int branch = 0; branch < branches; branch++) {
      ArrowType rank = new ArrowType.Int(Integer.SIZE, true);
      columns.add(
          new Field(collection.systemColumn(RANK + branch), FieldType.nullable(rank), null));
      ArrowType distance = real(FloatingPointPrecision.SINGLE);
      columns.add(
          new Field(
              collection.systemColumn(DISTANCE + branch), FieldType.nullable(distance), null));
    }
    columns.addAll(records.schema().getFields());
    columns.addAll(highlights.fields());
    groups.ifPresent(group -> columns.addAll(List.of(score(GROUP_SCORE), group.field())));
    Map<String, String> metadata = new HashMap<>();
    metadata.put(COMPUTATIONS, Long.toString(statistics.distanceComputations()));
    metadata.put(PLAN, statistics.plan());
    statistics
        .read()
        .ifPresent(read -> metadata.put(READ, Json.writeString(ReadReportJson.of(read))));
    return new Schema(columns, metadata);
  }

  private Field score(String name) {
    FieldType type = FieldType.notNullable(real(FloatingPointPrecision.DOUBLE));
    return new Field(collection.systemColumn(name), type, null);
  }

  private Float8Vector scores(VectorSchemaRoot batch, String name) {
    return (Float8Vector) batch.getVector(collection.systemColumn(name));
  }

  /** Refuses a response in which the records have other columns; see {@link ResponseColumns}. */
  public void requireColumns(Schema found) {
    ResponseColumns.require(records.schema(), found);
  }

  /** How the search went that was answered with that schema. */
  public static SearchStatistics statistics(Schema schema) {
    Map<String, String> metadata = schema.getCustomMetadata();
    return new SearchStatistics(
        Long.parseLong(metadata.getOrDefault(COMPUTATIONS, "0")),
        metadata.getOrDefault(PLAN, ""),
        Optional.empty(),
        Optional.ofNullable(metadata.get(READ))
            .map(json -> Json.readResponse(json.getBytes(UTF_8), ReadReportJson.class).toReport()));
  }

  /**
   * Writes a neighbour to a row. The rows of a batch are written in ascending order, and the caller
   * sets the row count after the last.
   */
  public void write(VectorSchemaRoot batch, int row, FusedNeighbor neighbor) {
    scores(batch, SCORE).setSafe(row, neighbor.score());
    for (int branch = 0; branch < branches; branch++) {
      Optional<BranchRank> place = neighbor.branches().get(branch);
      if (place.isPresent()) {
        ((IntVector) batch.getVector(collection.systemColumn(RANK + branch)))
            .setSafe(row, place.get().rank());
        ((Float4Vector) batch.getVector(collection.systemColumn(DISTANCE + branch)))
            .setSafe(row, place.get().distance());
      }
    }
    records.write(batch, row, neighbor.record());
    highlights.write(batch, row, neighbor.highlights());
  }

  /** Adds its group to the row of a neighbour. */
  public void write(VectorSchemaRoot batch, int row, FusedGroup group) {
    scores(batch, GROUP_SCORE).setSafe(row, group.score());
    groups.orElseThrow().write(batch, row, group.value());
  }

  /** The group of a row, without its neighbours; empty if the search does not group. */
  public Optional<FusedGroup> readGroup(VectorSchemaRoot batch, int row) {
    return groups.map(column ->
        new FusedGroup(column.read(batch, row), scores(batch, GROUP_SCORE).get(row), List.of()));
  }

  /** The neighbour in a row. */
  public FusedNeighbor read(VectorSchemaRoot batch, int row) {
    List<Optional<BranchRank>> places = new ArrayList<>();
    for (int branch = 0; branch < branches; branch++) {
      IntVector ranks = (IntVector) batch.getVector(collection.systemColumn(RANK + branch));
      Float4Vector distances =
          (Float4Vector) batch.getVector(collection.systemColumn(DISTANCE + branch));
      places.add(
          ranks.isNull(row)
              ? Optional.empty()
              : Optional.of(new BranchRank(ranks.get(row), distances.get(row))));
    }
    double score = scores(batch, SCORE).get(row);
    return new FusedNeighbor(records.read(batch, row), score, places, highlights.read(batch, row));
  }

  private static ArrowType real(FloatingPointPrecision precision) {
    return new ArrowType.FloatingPoint(precision);
  }
}
