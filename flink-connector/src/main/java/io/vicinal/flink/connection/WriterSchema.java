package io.vicinal.flink.connection;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Printable;
import io.vicinal.api.SchemaChange;
import io.vicinal.client.RemoteCollection;
import io.vicinal.protocol.collection.SchemaKey;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a writer in the schema that its converter was made for, through new connections and
 * restarts. The node maps that schema's columns to the current ones by their ids. Thread safe.
 */
final class WriterSchema {
  private static final Logger LOG = LoggerFactory.getLogger(WriterSchema.class);

  private final Target target;
  private final String tag;
  private final InitialSchema initial;
  private volatile @Nullable SchemaKey kept;
  private volatile boolean opened;

  /** Subtasks may have begun in different schemas; the earliest is that of the job's columns. */
  WriterSchema(Target target, List<KnownCollection> restored, String tag, InitialSchema initial) {
    this.target = target;
    this.tag = tag;
    this.initial = initial;
    this.kept =
        restored.stream()
            .filter(entry -> entry.withTag(tag).schemaId().isPresent())
            .map(entry -> new SchemaKey(entry.uuid(), entry.schemaId().getAsInt()))
            .min(Comparator.comparingInt(SchemaKey::id))
            .orElse(null);
  }

  /** The handle to write with. Of another collection than before, that is the current one. */
  RemoteCollection select(RemoteCollection current) {
    Optional<UUID> uuid = current.knownUuid();
    if (uuid.isEmpty()) {
      return current;
    }
    Optional<Integer> id =
        Optional.ofNullable(kept)
            .filter(before -> before.uuid().equals(uuid.get()))
            .map(SchemaKey::id)
            .or(() -> initial.idIn(uuid.get()));
    RemoteCollection selected = current;
    if (id.isEmpty() && !opened) {
      initial.requireUnambiguous(current, target);
    } else if (id.isPresent() && id.get() != current.schemaId()) {
      selected = opened ? current.atSchema(id.get()) : resume(current, id.get());
    }
    kept = new SchemaKey(uuid.get(), selected.schemaId());
    opened = true;
    return selected;
  }

  /** A writer that starts gets added and nullable columns, up to the first other change. */
  private RemoteCollection resume(RemoteCollection current, int id) {
    RemoteCollection selected = current.atSchema(id);
    if (takesOver(current, selected)) {
      return current;
    }
    while (selected.schemaId() < current.schemaId()) {
      RemoteCollection next = current.atSchema(selected.schemaId() + 1);
      if (!takesOver(next, selected) || next.nameReusedIn(current).isPresent()) {
        LOG.warn(
            "The job goes on writing {} in schema {}, with the columns {}. To use those of schema"
                + " {}, restore the job with another 'sink.schema-tag', or with other"
                + " columns in its table",
            Printable.of(target.toString()),
            selected.schemaId(),
            Printable.of(selected.schema().layout().order().toString()),
            current.schemaId());
        break;
      }
      selected = next;
    }
    return selected;
  }

  private static boolean takesOver(RemoteCollection later, RemoteCollection earlier) {
    return onlyTakesMore(later.schema(), earlier.schema()) && earlier.nameReusedIn(later).isEmpty();
  }

  private static boolean onlyTakesMore(CollectionSchema next, CollectionSchema before) {
    List<SchemaChange> relaxed =
        next.columns().stream()
            .filter(column -> column.nullable() && before.layout().order().contains(column.name()))
            .filter(column -> !before.key().names().contains(column.name()))
            .<SchemaChange>map(column -> new SchemaChange.MakeNullable(column.name()))
            .toList();
    return next.continues(before) || next.continues(SchemaChange.applyAll(before, relaxed));
  }

  /** What a checkpoint keeps of the collection with that UUID. */
  KnownCollection state(UUID uuid) {
    SchemaKey now = kept;
    OptionalInt id =
        now != null && now.uuid().equals(uuid) ? OptionalInt.of(now.id()) : OptionalInt.empty();
    return new KnownCollection(target.collection(), uuid, id, tag);
  }
}
