package io.vicinal.spark.table;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.Snapshot;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.Durations;
import io.vicinal.spark.connection.ConnectionSettings;
import io.vicinal.spark.connection.Connections;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.catalog.procedures.ProcedureParameter;
import org.apache.spark.sql.connector.catalog.procedures.SimpleProcedure;
import org.apache.spark.sql.connector.read.Scan;
import org.apache.spark.sql.types.DataTypes;

/** What {@code CALL CATALOG.system.NAME(…)} does. All arguments are strings. */
public record SystemProcedure(Kind kind, ConnectionSettings connection) implements SimpleProcedure {
  public static final String NAMESPACE = "system";

  /** The procedures, with the arguments that they need and those that may follow. */
  public enum Kind {
    CREATE_SNAPSHOT(
        "keeps the records as they are, for a duration in ISO 8601 or for ever",
        "collection snapshot",
        "keep_for"),
    DELETE_SNAPSHOT("deletes a snapshot", "collection snapshot", ""),
    RESTORE_SNAPSHOT(
        "takes a collection back to a snapshot, or makes a new collection of it",
        "collection snapshot",
        "new_collection"),
    FLUSH("seals what a collection has in memory", "collection", "");

    private final String description;
    private final String needed;
    private final String optional;

    Kind(String description, String needed, String optional) {
      this.description = description;
      this.needed = needed;
      this.optional = optional;
    }

    /** As CALL names it. */
    public String sqlName() {
      return name().toLowerCase(Locale.ROOT);
    }

    private List<String> needed() {
      return List.of(needed.split(" ", -1));
    }
  }

  @Override
  public String name() {
    return kind.sqlName();
  }

  @Override
  public String description() {
    return kind.description;
  }

  @Override
  public ProcedureParameter[] parameters() {
    List<ProcedureParameter> all = new ArrayList<>();
    kind.needed().forEach(name -> all.add(text(name).build()));
    if (!kind.optional.isEmpty()) {
      all.add(text(kind.optional).defaultValue("CAST(NULL AS STRING)").build());
    }
    return all.toArray(ProcedureParameter[]::new);
  }

  private static ProcedureParameter.Builder text(String name) {
    return ProcedureParameter.in(name, DataTypes.StringType);
  }

  @Override
  public boolean isDeterministic() {
    return false;
  }

  @Override
  public Iterator<Scan> call(InternalRow input) {
    int count = kind.needed().size();
    List<String> needed = IntStream.range(0, count).mapToObj(i -> argument(input, i)).toList();
    Optional<String> optional =
        input.numFields() == count || input.isNullAt(count)
            ? Optional.empty()
            : Optional.of(input.getString(count));
    return run(Connections.to(connection), needed, optional).iterator();
  }

  private String argument(InternalRow input, int index) {
    if (input.isNullAt(index)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "argument '" + kind.needed().get(index) + "' of " + name() + " is null; expected a name");
    }
    return input.getString(index);
  }

  private List<Scan> run(VectorDatabase database, List<String> needed, Optional<String> optional) {
    String collection = needed.get(0);
    switch (kind) {
      case CREATE_SNAPSHOT -> {
        Optional<Duration> keepFor = optional.map(text -> Durations.parse(kind.optional, text));
        Snapshot made = database.collection(collection).createSnapshot(needed.get(1), keepFor);
        return List.of(SnapshotsTable.rows(List.of(made)));
      }
      case DELETE_SNAPSHOT -> database.collection(collection).deleteSnapshot(needed.get(1));
      case RESTORE_SNAPSHOT ->
          database.restoreCollection(
              new SnapshotAddress(collection, needed.get(1)).toString(),
              optional.orElse(collection),
              optional.isPresent() ? Existing.KEPT : Existing.REPLACED);
      case FLUSH -> database.collection(collection).flush();
    }
    return List.of();
  }
}
