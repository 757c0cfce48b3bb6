package io.vicinal.cluster.backup;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.RestoreOptions;
import io.vicinal.api.StagedName;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.collection.CollectionLayout;
import io.vicinal.cluster.collection.CollectionLifecycle;
import io.vicinal.core.catalog.CatalogEntry;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates or replaces a collection together with its first records, in one step.
 *
 * <p>A staged collection is an ordinary one with a {@link StagedName}. Publishing it restores a
 * snapshot of it under the real name, which links its files and changes the catalog once. Whatever
 * fails or is killed on the way leaves only the staged collection, and that expires. Thread safe.
 */
public record StagedCollections(
    CollectionLifecycle lifecycle, BackupRestore backupRestore, InstantSource clock) {
  private static final Logger logger = LoggerFactory.getLogger(StagedCollections.class);
  private static final Duration LONGEST = Duration.ofDays(7);

  /** See {@code ShardedDatabase.stageCollection}. */
  public CollectionLayout stage(CollectionSpec spec, Duration keep) {
    return stage(spec, keep, UUID.randomUUID().getLeastSignificantBits());
  }

  CollectionLayout stage(CollectionSpec spec, Duration keep, long nonce) {
    spec.checkNew();
    if (keep.isNegative() || keep.isZero() || keep.compareTo(LONGEST) > 0) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "a staged collection to keep for " + keep + "; expected a time of up to 7 days");
    }
    lifecycle.aliases().requireNone(spec.name());
    StagedName name = new StagedName(spec.name(), clock.instant().plus(keep).plusSeconds(1), nonce);
    return lifecycle.create(new CollectionSpec(name.toString(), spec.schema(), spec.shards()));
  }

  /** See {@code ShardedDatabase.publishCollection}. */
  public CollectionLayout publish(String staged, String name, Existing existing) {
    if (StagedName.parse(staged).filter(each -> each.collection().equals(name)).isEmpty()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "'" + staged + "'; expected the name of a collection that was staged for '" + name + "'");
    }
    String snapshot = "published-" + UUID.randomUUID();
    lifecycle
        .find(staged)
        .followWith(layout -> layout.snapshots().create(snapshot, Optional.empty()));
    CollectionLayout published =
        backupRestore.restoreSnapshot(staged + "@" + snapshot, name, RestoreOptions.of(existing));
    drop(staged);
    return published;
  }

  /** Drops those whose writers have gone without a word. To be called repeatedly. */
  public void dropExpired() {
    if (!lifecycle.metadata().isLeader()) {
      return;
    }
    for (CatalogEntry entry : lifecycle.metadata().entries()) {
      StagedName.parse(entry.spec().name())
          .filter(name -> name.expiresAt().isBefore(clock.instant()))
          .ifPresent(name -> drop(entry.spec().name()));
    }
  }

  void drop(String staged) {
    try {
      lifecycle.drop(staged);
    } catch (VicinalException e) {
      logger.warn("staged collection '{}' stays for the time being: {}", staged, e.getMessage());
    }
  }
}
