package io.vicinal.tools.load;

import io.vicinal.api.AttributeType;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Metric;
import io.vicinal.api.VicinalException;
import io.vicinal.arrow.ColumnNames;
import io.vicinal.tools.files.DataSet;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What the user says of the table; what is empty is inferred, or is that of the collection.
 *
 * @param key the columns of the primary key
 * @param vectors the columns that hold vectors
 * @param ignored columns that are not imported
 * @param creation what only a new collection takes
 * @param epochUnit of timestamps that are given as numbers since 1970
 */
public record TableOptions(
    List<String> key,
    List<String> vectors,
    List<String> ignored,
    Creation creation,
    Optional<ChronoUnit> epochUnit) {

  /**
   * How a collection is created.
   *
   * @param metric of the vector fields
   * @param nullableVectors whether a record may lack its vectors
   * @param types of attributes, by column
   * @param shards their number
   * @param partitionKey the column that decides the shard of a record
   */
  public record Creation(
      Optional<Metric> metric,
      boolean nullableVectors,
      Map<String, AttributeType> types,
      Optional<Integer> shards,
      Optional<String> partitionKey) {
    /** Nothing is said. */
    public static final Creation NONE =
        new Creation(Optional.empty(), false, Map.of(), Optional.empty(), Optional.empty());
  }

  /** The column that a flag names, as the files spell it. */
  static String resolve(String flag, String name, DataSet data) {
    return resolve(flag, List.of(name), data).get(0);
  }

  /**
   * The columns that a flag names, as the files spell them.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if the files lack one
   */
  static List<String> resolve(String flag, Collection<String> names, DataSet data) {
    List<String> columns = data.names();
    List<String> found = new ArrayList<>();
    for (String name : names) {
      found.add(
          ColumnNames.match(name, columns)
              .orElseThrow(() ->
                  new VicinalException(
                      ErrorCode.INVALID_ARGUMENT,
                      "%s %s, but %s has no such column; expected one of %s%s"
                          .formatted(
                              flag,
                              name,
                              data.path(),
                              columns,
                              name.contains(",") ? "; repeat " + flag + " for each" : ""))));
    }
    return found;
  }
}
