package io.vicinal.testkit;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Condition;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.Timestamps;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriteResult;
import io.vicinal.api.internal.ReplaceRules;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What the changes of one write do to records, the plain way. */
final class ExactWrite {
  private final CollectionSchema schema;
  private final Map<RecordId, VectorRecord> records;
  private final Map<RecordId, Tombstone> tombstones;
  private long upserted;
  private long deleted;

  /** A delete that is remembered until some time. */
  record Tombstone(long version, Instant end) {}

  /** A write to records, which change as it goes on. */
  ExactWrite(
      CollectionSchema schema,
      Map<RecordId, VectorRecord> records,
      Map<RecordId, Tombstone> tombstones) {
    this.tombstones = tombstones;
    this.schema = schema;
    this.records = records;
  }

  /** Makes the changes, one after the other; those before one that is refused stay made. */
  WriteResult apply(List<Mutation> mutations, long sequence) {
    mutations.forEach(this::apply);
    return new WriteResult(sequence, upserted, deleted);
  }

  private void apply(Mutation mutation) {
    VectorRecord present = records.get(mutation.id());
    if (!isMet(mutation.condition(), present)) {
      throw new VicinalException(
          ErrorCode.CONDITION_FAILED,
          (present == null
                  ? "there is no record " + mutation.id()
                  : "record " + mutation.id() + " has version " + version(present))
              + "; expected "
              + mutation.condition());
    }
    if (mutation instanceof Mutation.Upsert upsert) {
      put(upsert.record(), present);
    } else if (mutation instanceof Mutation.Partial patch) {
      if (present != null) {
        put(patched(present, patch), present);
      } else if (patch instanceof Mutation.Merge) {
        put(patch.changes(), null);
      }
    } else if (mutation instanceof Mutation.Replace replace) {
      replace(replace);
    } else {
      delete((Mutation.Delete) mutation, present);
    }
  }

  private void replace(Mutation.Replace replace) {
    List<VectorRecord> former =
        records.values().stream()
            .filter(each -> documentValues(each.id()).equals(documentValues(replace.id())))
            .toList();
    long version =
        replace.chunks().isEmpty()
            ? replace.version().orElse(Long.MAX_VALUE)
            : version(replace.chunks().get(0));
    if (former.stream().anyMatch(each -> version(each) > version)) {
      return;
    }
    if (replace.version().isPresent()) {
      schema.tombstoneRetention().ifPresent(time -> remember(replace.id(), version));
    } else if (former.isEmpty()
        && deletedAt(replace.id()).filter(at -> at >= version).isPresent()) {
      return;
    }
    if (former.isEmpty() && !ReplaceRules.inserts(schema, replace.inherited())) {
      return;
    }
    List<VectorRecord> chunks = inheriting(replace, former);
    former.forEach(each -> records.remove(each.id()));
    chunks.forEach(each -> records.put(each.id(), ExactValues.asRead(schema, each)));
    upserted += chunks.size();
    deleted += former.stream().filter(each -> !records.containsKey(each.id())).count();
  }

  private List<VectorRecord> inheriting(Mutation.Replace replace, List<VectorRecord> former) {
    Set<String> kept = new HashSet<>(schema.layout().order());
    kept.removeAll(replace.inherited());
    for (VectorRecord chunk : former) {
      kept.addAll(chunk.attributes().keySet());
      kept.addAll(chunk.vectors().keySet());
      kept.addAll(chunk.sparseVectors().keySet());
    }
    return replace.chunks().stream()
        .filter(
            chunk ->
                !ReplaceRules.keepsNumbers(schema, replace.inherited())
                    || records.containsKey(chunk.id())
                    || chunk.equals(replace.chunks().get(0)))
        .map(chunk -> chunk.only(kept))
        .toList();
  }

  private List<Object> documentValues(RecordId chunk) {
    List<Object> values = schema.key().values(chunk);
    return values.subList(0, values.size() - 1);
  }

  private void remember(RecordId id, long version) {
    Instant end = Instant.now().plus(schema.tombstoneRetention().orElseThrow());
    tombstones.put(id, new Tombstone(Math.max(version, deletedAt(id).orElse(version)), end));
  }

  private void delete(Mutation.Delete delete, @Nullable VectorRecord present) {
    if (delete.version().isPresent()) {
      long version = delete.version().getAsLong();
      if (present != null && version(present) > version) {
        return;
      }
      remember(delete.id(), version);
    }
    deleted += records.remove(delete.id()) == null ? 0 : 1;
  }

  private Optional<Long> deletedAt(RecordId id) {
    return Optional.ofNullable(tombstones.get(id))
        .filter(each -> each.end().isAfter(Instant.now()))
        .map(Tombstone::version);
  }

  private void put(VectorRecord record, @Nullable VectorRecord present) {
    if (present == null
        ? deletedAt(record.id()).filter(at -> at >= version(record)).isEmpty()
        : version(record) >= version(present)) {
      records.put(record.id(), ExactValues.asRead(schema, record));
      upserted++;
    }
  }

  private static VectorRecord patched(VectorRecord present, Mutation.Partial patch) {
    VectorRecord changes = patch.changes();
    return new VectorRecord(
        present.id(),
        merged(present.vectors(), changes.vectors(), patch),
        merged(present.sparseVectors(), changes.sparseVectors(), patch),
        merged(present.attributes(), changes.attributes(), patch));
  }

  private static <T> Map<String, T> merged(
      Map<String, T> present, Map<String, T> changes, Mutation.Partial patch) {
    Map<String, T> merged = new HashMap<>(present);
    merged.putAll(changes);
    merged.keySet().removeAll(patch.removed());
    return merged;
  }

  private boolean isMet(Condition condition, @Nullable VectorRecord present) {
    return switch (condition.kind()) {
      case NONE -> true;
      case ABSENT -> present == null;
      case VERSION ->
          present != null
              && present.attributes().containsKey(schema.versionField().orElseThrow())
              && version(present) == condition.version();
    };
  }

  /** The version of a record; {@link Long#MIN_VALUE} if it has none. */
  long version(VectorRecord record) {
    Optional<Object> version =
        schema.versionField().map(name -> record.attributes().getOrDefault(name, Long.MIN_VALUE));
    return version.isEmpty()
        ? 0
        : version.get() instanceof Instant time
            ? Timestamps.micros(time)
            : ((Number) version.get()).longValue();
  }
}
