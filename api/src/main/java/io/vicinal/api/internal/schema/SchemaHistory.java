package io.vicinal.api.internal.schema;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Expiry;
import io.vicinal.api.RestoreOptions;
import io.vicinal.api.Snapshot;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.schema.SchemaVersion.Origin;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Lists the schemas that a collection has had. Immutable.
 *
 * @param versions by their numbers; the last is the current one
 */
public record SchemaHistory(List<SchemaVersion> versions) {
  /** Refuses versions that are not numbered from 0 on. */
  public SchemaHistory {
    versions = List.copyOf(versions);
    for (int id = 0; id < Math.max(1, versions.size()); id++) {
      if (versions.isEmpty() || !versions.get(id).ref().equals(SchemaRef.of(id))) {
        throw new IllegalArgumentException("schema " + id + " is missing");
      }
    }
  }

  /** The history of a new collection. */
  public static SchemaHistory of(CollectionSchema schema) {
    return new SchemaHistory(List.of(SchemaVersion.first(schema)));
  }

  /** The version that the collection has now. */
  public SchemaVersion current() {
    return versions.get(versions.size() - 1);
  }

  /** Whether there is more than one version. Releases before 0.3.0 know only the first. */
  public boolean hasEvolved() {
    return versions.size() > 1;
  }

  /** Whether there is a version of that number. */
  public boolean has(int id) {
    return id >= 0 && id < versions.size();
  }

  /**
   * The version of a number that data or another node has named.
   *
   * @throws VicinalException {@link ErrorCode#UNAVAILABLE} if this node has not heard of it
   */
  public SchemaVersion version(int id) {
    if (!has(id)) {
      throw new VicinalException(
          ErrorCode.UNAVAILABLE,
          ("Cannot use schema %d: the catalog here ends with schema %d. Try again; if that stays"
                  + " so, the catalog is an old copy: put back the newest")
              .formatted(id, current().id()));
    }
    return versions.get(id);
  }

  /** As {@link #version(int)}, for any reference. */
  public SchemaVersion version(SchemaRef ref) {
    SchemaVersion own = version(ref.id());
    return ref.extendedTo() > ref.id() ? own.extendedTo(version(ref.extendedTo())) : own;
  }

  /**
   * The version in which a snapshot is read: its own, with the properties that the snapshot has
   * kept, and with the columns that were added later.
   *
   * @param readerId the version that the reader knows, up to which these count
   */
  public SchemaVersion of(Snapshot snapshot, int readerId) {
    SchemaVersion own = version(snapshot.schemaId());
    SchemaVersion kept = snapshot.properties().map(own::withProperties).orElse(own);
    return readerId > own.id() ? kept.extendedTo(version(readerId)) : kept;
  }

  /**
   * Refuses a number that a user gave, unless there is such a version.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT}
   */
  public void check(int id, String collection) {
    if (!has(id)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "Cannot find schema %d of collection '%s'; its schemas are 0 to %d"
              .formatted(id, collection, current().id()));
    }
  }

  /**
   * The version in which the writes of somebody who knows a version are checked and logged.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if it is from before a restore, or
   *     if one of its vector fields has another source or model now
   */
  public SchemaVersion writable(int id) {
    SchemaVersion own = version(id);
    if (versions.stream().skip(id + 1L).anyMatch(each -> each.origin() == Origin.RESTORED)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "Cannot write in schema %d: the collection was restored since; write in schema %d"
              .formatted(id, current().id()));
    }
    if (id < current().id()) {
      current().requireSourcesOf(own);
    }
    return versions.stream()
        .skip(id + 1L)
        .filter(later -> takesBack(later, own))
        .findFirst()
        .orElse(own);
  }

  /** Whether a version has a source, and the source's field has had it since it was added. */
  public boolean hasOriginalSource(int id, EmbeddingSource source) {
    return has(id)
        && EmbeddingSource.allIn(version(id).schema()).contains(source)
        && versions.stream()
            .limit(id)
            .noneMatch(each -> version(id).isRedeclaredSince(each, source));
  }

  /** Whether all versions have a strict source, under whatever names. */
  public boolean hasAlwaysHad(EmbeddingSource source) {
    return hasOriginalSource(current().id(), source)
        && !current().columnsAddedSince(version(0)).contains(source.field());
  }

  /** Whether a version is the revert of additions, some of which an earlier version has. */
  private boolean takesBack(SchemaVersion later, SchemaVersion own) {
    return later.origin() == Origin.REVERTED
        && versions.get(later.id() - 1).continues(own)
        && own.schema().continues(later.schema())
        && (later.id() == own.id() + 1 || !later.schema().continues(own.schema()));
  }

  /** The history whose current version is a successor of this one's, or takes its place. */
  public SchemaHistory with(SchemaVersion next) {
    return new SchemaHistory(
        Stream.concat(versions.stream().limit(next.id()), Stream.of(next)).toList());
  }

  /** The history of a collection that is restored from a snapshot of this one. */
  public SchemaHistory restoredTo(Snapshot snapshot) {
    SchemaVersion kept = of(snapshot, current().id());
    return kept.ref().equals(current().ref())
        ? with(kept)
        : with(
            new SchemaVersion(
                SchemaRef.of(versions.size()), kept.schema(), kept.ids(), Origin.RESTORED));
  }

  /** The history of a restored collection, without the expiry if the restore leaves that out. */
  public SchemaHistory restoredWith(RestoreOptions options) {
    if (options.keepsExpiry()) {
      return this;
    }
    Map<String, String> properties = new HashMap<>(current().schema().layout().properties());
    properties.keySet().removeIf(Expiry::isSetting);
    return with(current().withProperties(properties));
  }
}
