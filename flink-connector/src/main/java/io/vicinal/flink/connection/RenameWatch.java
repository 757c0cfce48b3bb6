package io.vicinal.flink.connection;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.schema.ColumnIds;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.internal.NameHistory;
import io.vicinal.formats.ColumnAliases;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.flink.runtime.execution.SuppressRestartsException;
import org.jspecify.annotations.Nullable;

/**
 * Tells a converter of messages the other names of its columns, so that producers can change to a
 * new name when they like. Thread safe.
 *
 * <p>It learns of a rename only at its next check. If a row has lost a field of the new name by
 * then, the task fails before its checkpoint, and the row is read again. If a name has passed to
 * another column, nothing tells which one the rows since the last check meant, so the job stops.
 */
public final class RenameWatch implements ColumnAliases {
  private final Target target;

  /** The rows that have lost unknown fields since the last check. */
  private final Set<Fields> unchecked = ConcurrentHashMap.newKeySet();

  private volatile Map<List<String>, Map<String, String>> aliases = Map.of();

  /** Those that every row since the last check was read with. */
  private Map<List<String>, Map<String, String>> settled = Map.of();

  /** Those that the first row since the last check was read with; null until there is a row. */
  private final AtomicReference<@Nullable Map<List<String>, Map<String, String>>> firstUsed =
      new AtomicReference<>();

  private NameHistory history = new NameHistory();
  private Optional<UUID> uuid = Optional.empty();
  private Map<List<String>, Integer> columns = Map.of();

  /** A watch that knows no other names until its writer has connected. */
  public RenameWatch(Target target) {
    this.target = target;
  }

  /** To be asked once for each row. */
  @Override
  public Map<List<String>, Map<String, String>> byParent() {
    Map<List<String>, Map<String, String>> current = aliases;
    if (firstUsed.get() == null) {
      firstUsed.compareAndSet(null, current);
    }
    return current;
  }

  @Override
  public void unknownAmong(Map<?, ?> fields) {
    Set<?> filled = new HashSet<>(fields.keySet());
    filled.removeIf(name -> fields.get(name) == null);
    unchecked.add(new Fields(new HashSet<>(fields.keySet()), filled));
  }

  /** Takes the handle that the writer has connected with. */
  synchronized void begin(RemoteCollection writing, RemoteCollection current) {
    if (!writing.knownUuid().equals(uuid)) {
      uuid = writing.knownUuid();
      history = new NameHistory();
      firstUsed.set(null);
    }
    boolean isFirst = columns.isEmpty();
    columns = writing.columnIds();
    follow(current);
    settled = isFirst ? aliases : settled;
  }

  /** Asks the node for renames, and fails if a row so far may have lost a value. */
  synchronized void check(RemoteCollection collection) {
    Map<List<String>, Map<String, String>> before = aliases;
    // First, so that the node knows of any rename before these rows. Later ones are noted anew.
    List<Fields> rows = List.copyOf(unchecked);
    rows.forEach(unchecked::remove);
    Map<List<String>, Map<String, String>> used = firstUsed.getAndSet(null);
    try {
      follow(collection.reopen());
      if (used != null) {
        requireSameMeanings(used);
      }
      aliases.forEach((parent, names) -> requireNoneLost(parent, names, rows));
      settled = before;
    } catch (RuntimeException e) {
      unchecked.addAll(rows);
      firstUsed.updateAndGet(later -> used == null ? later : used);
      throw e;
    }
  }

  /** Whether no row has come since the last check; waits for one that is under way. */
  synchronized boolean isChecked() {
    return unchecked.isEmpty() && firstUsed.get() == null;
  }

  private void follow(RemoteCollection current) {
    if (uuid.isPresent() && uuid.equals(current.knownUuid())) {
      history.follow(current);
      history.lostBy(columns).ifPresent(this::refuseReusedName);
      aliases = history.aliasesOf(columns);
    }
  }

  private void refuseReusedName(List<String> path) {
    String message =
        ("Cannot write field '%s' to %s: a new column has taken that name, and this job knows only"
                + " the former one. Restore the job with another 'sink.schema-tag'")
            .formatted(String.join(".", path), target);
    throw new SuppressRestartsException(
        new VicinalException(ErrorCode.INVALID_CONFIGURATION, Printable.of(message)));
  }

  private void requireSameMeanings(Map<List<String>, Map<String, String>> used) {
    Map<List<String>, String> present = meanings(aliases);
    meanings(used)
        .forEach((path, column) -> {
          if (!column.equals(present.get(path))) {
            throw moved(path);
          }
        });
  }

  /** The writer's name for each path that a message may have. */
  private Map<List<String>, String> meanings(Map<List<String>, Map<String, String>> byParent) {
    Map<List<String>, String> meanings = new HashMap<>();
    columns.keySet().forEach(path -> meanings.put(path, path.get(path.size() - 1)));
    byParent.forEach((parent, names) ->
        names.forEach((alias, own) -> meanings.put(ColumnIds.child(parent, alias), own)));
    return meanings;
  }

  private SuppressRestartsException moved(List<String> path) {
    String message =
        ("Cannot tell which column of %s the field '%s' means: that name passed to another column"
                + " while messages were read. A restore from the last checkpoint reads them again,"
                + " and writes the field to the column that has the name now")
            .formatted(target, String.join(".", path));
    return new SuppressRestartsException(
        new VicinalException(ErrorCode.INVALID_CONFIGURATION, Printable.of(message)));
  }

  private void requireNoneLost(List<String> parent, Map<String, String> names, List<Fields> rows) {
    Map<String, String> known = settled.getOrDefault(parent, Map.of());
    names.forEach((alias, own) -> {
      if (!known.containsKey(alias) && rows.stream().anyMatch(row -> row.needs(alias, own))) {
        throw missed(alias, own);
      }
    });
  }

  private VicinalException missed(String alias, String own) {
    String message =
        ("Cannot write field '%s' to %s: it came before this job had learned that it is the new"
                + " name of '%s'. A restart from the last checkpoint writes it")
            .formatted(alias, target, own);
    return new VicinalException(ErrorCode.CONDITION_FAILED, Printable.of(message));
  }

  /** The names in a row, and those of them that are not null. */
  private record Fields(Set<?> all, Set<?> filled) {
    /** Whether an alias says what the column's own name does not. In a patch, a null does. */
    boolean needs(String alias, String own) {
      return (has(all, alias) && !has(all, own)) || (has(filled, alias) && !has(filled, own));
    }

    private static boolean has(Set<?> names, String name) {
      return names.stream().anyMatch(field -> name.equalsIgnoreCase(String.valueOf(field)));
    }
  }
}
