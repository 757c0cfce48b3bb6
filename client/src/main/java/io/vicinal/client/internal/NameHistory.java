package io.vicinal.client.internal;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Staging;
import io.vicinal.api.VicinalException;
import io.vicinal.client.RemoteCollection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Says which column each name means in a message: the one that has it now, or had it last.
 *
 * <p>A name is that of a column, or of a field within the struct of some id.
 */
public final class NameHistory {
  private static final Logger LOG = LoggerFactory.getLogger(NameHistory.class);
  private static final int TABLE = 0;

  private record Name(int parent, String name) {}

  private final Map<Name, Integer> owners = new HashMap<>();
  private final List<KnownSchema> schemas = new ArrayList<>();
  private final Map<Integer, Boolean> writable = new HashMap<>();

  /** Asks the node for the schemas up to a handle's. It can be repeated after a failure. */
  public void follow(RemoteCollection current) {
    for (int id = schemas.size(); id <= current.schemaId(); id++) {
      KnownSchema next = KnownSchema.of(id == current.schemaId() ? current : current.atSchema(id));
      next.ids().forEach((path, column) -> owners.put(name(path, next.ids()), column));
      schemas.add(next);
    }
  }

  /** As {@link #follow}, but starts over if the collection was replaced or rolled back. */
  public void followOrRestart(RemoteCollection current) {
    if (!schemas.isEmpty()) {
      forgetOutdated(schemas.get(schemas.size() - 1), KnownSchema.of(current));
    }
    follow(current);
  }

  private void forgetOutdated(KnownSchema last, KnownSchema present) {
    if (present.hasIdOf(last) && present.ids().equals(last.ids())) {
      // Its properties may have changed.
      schemas.set(last.id(), present);
    } else if (!present.uuid().equals(last.uuid()) || present.id() <= last.id()) {
      schemas.clear();
      owners.clear();
      writable.clear();
    }
    if (!EmbeddingSource.allIn(last.columns()).equals(EmbeddingSource.allIn(present.columns()))) {
      writable.clear();
    }
  }

  /** Returns the columns of each schema, oldest first. */
  public List<CollectionSchema> columns() {
    return schemas.stream().map(KnownSchema::columns).toList();
  }

  /** Returns the writable schemas with a name that the next schema lacks, newest first. */
  public List<KnownSchema> withFormerNames(RemoteCollection current) {
    return IntStream.iterate(schemas.size() - 2, id -> id >= 0, id -> id - 1)
        .mapToObj(schemas::get)
        .filter(each -> !schemas.get(each.id() + 1).ids().keySet().containsAll(each.ids().keySet()))
        .filter(each -> writable.computeIfAbsent(each.id(), id -> isWritable(each.in(current))))
        .toList();
  }

  /** A schema from before a restore or a new source is not, which only a write tells. */
  private static boolean isWritable(RemoteCollection earlier) {
    try {
      Staging staging = earlier.staging();
      staging.discard(List.of(staging.stage(List.of(), Duration.ofMinutes(1))));
      return true;
    } catch (VicinalException e) {
      if (e.code() != ErrorCode.INVALID_ARGUMENT) {
        throw e;
      }
      LOG.info(
          "messages cannot use the names of schema {}: {}", earlier.schemaId(), e.getMessage());
      return false;
    }
  }

  /** Returns the names that mean a dropped attribute, each with its last type. */
  public Map<String, Attribute> dropped() {
    Map<String, Attribute> dropped = new TreeMap<>();
    Map<List<String>, Integer> present = schemas.get(schemas.size() - 1).ids();
    for (KnownSchema schema : schemas) {
      schema.columns().layout().order().forEach(dropped::remove);
      for (Attribute each : schema.columns().attributes()) {
        Integer id = schema.ids().get(List.of(each.name()));
        if (id != null && !present.containsValue(id)) {
          dropped.put(each.name(), new Attribute(each.name(), each.type()));
        }
      }
    }
    return dropped;
  }

  private static Name name(List<String> path, Map<List<String>, Integer> ids) {
    return new Name(ids.getOrDefault(parent(path), TABLE), path.get(path.size() - 1));
  }

  private static List<String> parent(List<String> path) {
    return path.subList(0, path.size() - 1);
  }

  /** The other names of a writer's columns, by the path of their struct. */
  public Map<List<String>, Map<String, String>> aliasesOf(Map<List<String>, Integer> writer) {
    Map<Integer, List<String>> paths = new HashMap<>();
    writer.forEach((path, id) -> paths.put(id, path));
    Map<List<String>, Map<String, String>> aliases = new HashMap<>();
    owners.forEach((name, id) -> {
      List<String> path = paths.get(id);
      if (path != null && !name.equals(name(path, writer))) {
        aliases
            .computeIfAbsent(parent(path), parent -> new HashMap<>())
            .put(name.name(), path.get(path.size() - 1));
      }
    });
    return aliases;
  }

  /** A path of a writer that has passed to a column which the writer lacks. */
  public Optional<List<String>> lostBy(Map<List<String>, Integer> writer) {
    return writer.keySet().stream()
        .filter(path ->
            !writer.containsValue(owners.getOrDefault(name(path, writer), writer.get(path))))
        .findFirst();
  }
}
