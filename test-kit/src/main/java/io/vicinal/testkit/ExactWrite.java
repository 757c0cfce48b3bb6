package io.vicinal.testkit;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Condition;
import io.vicinal.api.DocumentKey;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.Timestamps;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriteResult;
import io.vicinal.api.internal.rules.ChunkDigest;
import io.vicinal.api.internal.rules.ChunkingProperties;
import io.vicinal.api.internal.rules.ReplaceRules;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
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
    List<VectorRecord> former = chunksBeside(replace.id());
    boolean isRemoval = replace.chunks().isEmpty();
    boolean inheritsVersion = ReplaceRules.inheritsVersion(schema, replace.inherited());
    OptionalLong given =
        inheritsVersion ? OptionalLong.empty() : ReplaceRules.version(schema, replace);
    long version = isRemoval ? given.orElse(Long.MAX_VALUE) : version(replace.chunks().get(0));
    if (!inheritsVersion && former.stream().anyMatch(each -> version(each) > version)) {
      return;
    }
    if (replace.version().isPresent()) {
      schema.tombstoneRetention().ifPresent(time -> remember(replace.id(), version));
    } else if (former.isEmpty()
        && (isDeleted(replace.id(), given.orElse(Long.MIN_VALUE))
            || !ReplaceRules.inserts(schema, replace.inherited()))) {
      return;
    }
    List<VectorRecord> chunks = isRemoval ? List.of() : inheriting(replace, former);
    former.forEach(each -> records.remove(each.id()));
    chunks.forEach(each -> records.put(each.id(), ExactValues.asRead(schema, each)));
    upserted += chunks.size();
    for (VectorRecord chunk : former) {
      if (!records.containsKey(chunk.id())) {
        deleted++;
        if (schema.tombstoneRetention().isPresent() && !hasWholeDocuments()) {
          ReplaceRules.tombstoneOfRemovedChunk(given, replace.chunks().size())
              .ifPresent(at -> remember(chunk.id(), at));
        }
      }
    }
  }

  private List<VectorRecord> inheriting(Mutation.Replace replace, List<VectorRecord> former) {
    Set<String> inherited = new HashSet<>(replace.inherited());
    schema.key().names().forEach(inherited::remove);
    boolean keepsNumbers = ReplaceRules.keepsNumbers(schema, replace.inherited());
    List<VectorRecord> chunks = replace.chunks();
    Set<String> own = new HashSet<>(schema.layout().order());
    own.removeAll(inherited);
    if (former.isEmpty()) {
      if (ChunkDigest.hasColumn(schema)) {
        own.add(ChunkDigest.COLUMN);
      }
      return chunks.stream()
          .limit(keepsNumbers ? 1 : chunks.size())
          .map(each -> each.only(own))
          .toList();
    }
    if (!keepsNumbers) {
      return chunks.stream().map(each -> overlaid(each, former.get(0), inherited)).toList();
    }
    if (!ReplaceRules.isPatch(schema, replace.inherited())) {
      former.forEach(each -> own.addAll(new Mutation.Patch(each).fields()));
      return chunks.stream()
          .filter(each -> each.equals(chunks.get(0)) || records.containsKey(each.id()))
          .map(each -> each.only(own))
          .toList();
    }
    schema.key().names().forEach(own::remove);
    Map<RecordId, VectorRecord> sent = new HashMap<>();
    chunks.forEach(each -> sent.put(each.id(), each));
    return former.stream()
        .map(each -> overlaid(each, sent.getOrDefault(each.id(), chunks.get(0)), own))
        .toList();
  }

  /** A record with some columns of another. */
  private static VectorRecord overlaid(VectorRecord record, VectorRecord other, Set<String> names) {
    VectorRecord values = other.only(names);
    Set<String> removed = new HashSet<>(names);
    removed.removeAll(new Mutation.Patch(values).fields());
    return patched(record, new Mutation.Patch(values, removed, Condition.NONE));
  }

  /** The chunks of the document of a chunk, by their ids. */
  private List<VectorRecord> chunksBeside(RecordId chunk) {
    return records.values().stream()
        .filter(each -> documentValues(each.id()).equals(documentValues(chunk)))
        .sorted(Comparator.comparing(VectorRecord::id))
        .toList();
  }

  private boolean hasWholeDocuments() {
    return schema.versionField().isPresent() && ChunkingProperties.isInUse(schema);
  }

  private boolean isOlderThanItsDocument(VectorRecord chunk) {
    if (!hasWholeDocuments()) {
      return false;
    }
    List<VectorRecord> others = chunksBeside(chunk.id());
    return others.isEmpty()
        ? isDeleted(DocumentKey.first(chunk.id()), version(chunk))
        : others.stream().allMatch(each -> version(each) > version(chunk));
  }

  private boolean isDeleted(RecordId id, long version) {
    return deletedAt(id).filter(at -> at >= version).isPresent();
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
        ? !isDeleted(record.id(), version(record)) && !isOlderThanItsDocument(record)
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
