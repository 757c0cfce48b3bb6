package io.vicinal.cluster.alter;

import io.vicinal.api.DroppedCollection;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.collection.CollectionLifecycle;
import io.vicinal.cluster.raft.entry.MetadataResult;
import io.vicinal.cluster.raft.entry.Renaming;
import io.vicinal.core.catalog.CatalogEntry;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists, brings back and deletes the collections that were dropped or replaced under a retention.
 *
 * <p>Such a collection is an ordinary one with a {@link
 * io.vicinal.api.internal.address.DroppedName}, so it is moved, repaired and verified like any
 * other. An undrop is a rename, and a deletion is a drop. Both entries name the collection's
 * present name, so of two that race only one has an effect. Thread safe.
 *
 * @param clock by which retentions end
 */
public record DroppedCollections(CollectionLifecycle lifecycle, InstantSource clock) {
  private static final Logger logger = LoggerFactory.getLogger(DroppedCollections.class);

  /** All of them, in the order of their drops. */
  public List<DroppedCollection> list() {
    return matching(entry -> true);
  }

  /** As {@link #list}, those whose entries pass a test. */
  public List<DroppedCollection> matching(Predicate<CatalogEntry> test) {
    lifecycle.catchUp();
    return entries().stream().filter(test).map(DroppedCollections::dropOf).toList();
  }

  /** See {@link io.vicinal.api.VectorDatabase#undropCollection(String, OptionalLong, String)}. */
  public void undrop(String name, OptionalLong id, String newName) {
    CatalogEntry entry = find(name, id);
    Renaming renaming =
        new Renaming(entry.id(), entry.spec().name(), entry.spec().named(newName).name());
    switch (lifecycle.update(log -> log.rename(renaming))) {
      case DONE -> lifecycle.announcer().announce();
      case NAME_TAKEN ->
          throw new VicinalException(
              ErrorCode.COLLECTION_EXISTS,
              ("Cannot undrop '%s': the name '%s' is taken; undrop it under another name (--as),"
                      + " or rename what has that name")
                  .formatted(name, newName));
      default -> throw unknown(name, id);
    }
  }

  /** Deletes one now. */
  public void delete(String name, long id) {
    if (!delete(find(name, OptionalLong.of(id)))) {
      throw unknown(name, OptionalLong.of(id));
    }
  }

  /** Deletes those whose retention is over, if this node leads. To be called repeatedly. */
  public void deleteExpired() {
    // Read each time, so that a jump of the clock is noticed as one.
    Instant now = clock.instant();
    if (!lifecycle.metadata().isLeader()) {
      return;
    }
    for (CatalogEntry entry : entries()) {
      if (dropOf(entry).expiresAt().isBefore(now)) {
        try {
          delete(entry);
        } catch (VicinalException e) {
          logger.warn("'{}' stays until the next attempt: {}", entry.spec().name(), e.getMessage());
        }
      }
    }
  }

  private boolean delete(CatalogEntry entry) {
    return lifecycle.update(log -> log.drop(entry)) == MetadataResult.DONE;
  }

  private CatalogEntry find(String name, OptionalLong id) {
    lifecycle.catchUp();
    return entries().stream()
        .filter(entry -> dropOf(entry).name().equals(name))
        .filter(entry -> id.isEmpty() || dropOf(entry).id() == id.getAsLong())
        .reduce((earlier, later) -> later)
        .orElseThrow(() -> unknown(name, id));
  }

  private List<CatalogEntry> entries() {
    return lifecycle.metadata().entries().stream()
        .filter(CatalogEntry::isDropped)
        .sorted(Comparator.comparingLong(entry -> dropOf(entry).id()))
        .toList();
  }

  private static DroppedCollection dropOf(CatalogEntry entry) {
    return entry.dropped().orElseThrow();
  }

  /** Names no other collection, which the caller may not be allowed to know. */
  private VicinalException unknown(String name, OptionalLong id) {
    List<Long> ids =
        entries().stream()
            .map(DroppedCollections::dropOf)
            .filter(each -> each.name().equals(name))
            .map(DroppedCollection::id)
            .toList();
    return new VicinalException(
        ErrorCode.UNKNOWN_COLLECTION,
        "no dropped collection '%s'%s; %s"
            .formatted(
                Printable.of(name),
                id.isPresent() ? " with id " + id.getAsLong() : "",
                ids.isEmpty()
                    ? "only a node with data.drop-retention keeps one, and for that time."
                        + " List the dropped collections, or restore a backup"
                    : "the ids of that name are " + ids));
  }
}
