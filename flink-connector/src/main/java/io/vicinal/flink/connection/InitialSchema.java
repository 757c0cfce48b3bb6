package io.vicinal.flink.connection;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.client.RemoteCollection;
import io.vicinal.protocol.collection.SchemaKey;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.apache.flink.runtime.execution.SuppressRestartsException;

/**
 * Chooses the schema of a writer whose state names none. A job's names belong to the schema that it
 * was submitted in, which a restart before its first checkpoint would otherwise forget.
 *
 * @param declared the schema that the job was made for, if it says so
 * @param restarted whether an earlier attempt of the task may have written without a checkpoint
 */
public record InitialSchema(Optional<SchemaKey> declared, boolean restarted) {
  /** The current schema, whatever came before it. */
  public static final InitialSchema CURRENT = new InitialSchema(Optional.empty(), false);

  /** The id of the declared schema, if it is one of that collection. */
  Optional<Integer> idIn(UUID collection) {
    return declared.filter(key -> key.uuid().equals(collection)).map(SchemaKey::id);
  }

  /** Stops a restarted job whose names may have gone to other columns since it began. */
  void requireUnambiguous(RemoteCollection current, Target target) {
    for (int id = 0; restarted && id < current.schemaId(); id++) {
      Optional<List<String>> moved =
          movedName(current.atSchema(id).columnIds(), current.columnIds());
      if (moved.isPresent()) {
        String message =
            ("Cannot tell which column '%s' of %s the job means: it restarted before its first"
                    + " checkpoint, and another column had that name in schema %d. Submit the job"
                    + " again. A DataStream job can name its schema with setSchema")
                .formatted(String.join(".", moved.get()), target, id);
        throw new SuppressRestartsException(
            new VicinalException(ErrorCode.INVALID_CONFIGURATION, Printable.of(message)));
      }
    }
  }

  /** A name that was only dropped and added again misplaces no value. */
  private static Optional<List<String>> movedName(
      Map<List<String>, Integer> earlier, Map<List<String>, Integer> later) {
    return earlier.keySet().stream()
        .filter(
            path -> later.containsKey(path) && !Objects.equals(later.get(path), earlier.get(path)))
        .filter(path ->
            later.containsValue(earlier.get(path)) || earlier.containsValue(later.get(path)))
        .findFirst();
  }
}
