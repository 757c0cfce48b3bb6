package io.vicinal.cluster.backup;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.collection.CollectionLayout;
import io.vicinal.cluster.collection.CollectionLifecycle;
import io.vicinal.cluster.metadata.ExternalCollections;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.shared.version.SharedVersions;
import io.vicinal.cluster.shared.version.VersionTakeover;
import io.vicinal.core.catalog.AttachmentEntry;
import io.vicinal.core.catalog.ExternalEntry;
import io.vicinal.core.directory.DirectoryManifest;
import java.time.Instant;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a writable collection of the latest version that a lost cluster has left in the store. The
 * collection keeps its name, so that its versions continue those of the lost cluster. Thread safe.
 */
public record Promotion(
    CollectionLifecycle lifecycle, BackupRestore restore, SharedVersions versions) {
  private static final Logger logger = LoggerFactory.getLogger(Promotion.class);

  /** The version that has become the collection. */
  public record Result(long version, Instant createdAt, long records) {}

  /** Takes the store over, and replaces the standby of that name if there is one. */
  public Result promote(String name) {
    VersionTakeover takeover = versions.takeover(name);
    lifecycle.catchUp();
    requireStandbyOrNothing(name);
    // Before the claim, so that a wrong name or key takes the store from nobody.
    lifecycle.requireRoom(takeover.latest().manifest().spec().shards());
    lifecycle.peers().features().require(Feature.SHARED_SEGMENTS, "a promotion");
    VersionTakeover.Version version = takeover.claim();
    DirectoryManifest manifest = version.manifest();
    CollectionLayout unused =
        restore.createFrom(
            manifest.spec(),
            manifest.schemas(),
            () -> requireStandbyOrNothing(name),
            (uuid, shards) -> {
              takeover.download(version, uuid, shards);
              new ExternalCollections(lifecycle.metadata())
                  .drop(name, () -> requireStandbyOrNothing(name));
            });
    Result result =
        new Result(
            version.folder().id().number(),
            manifest.origin().orElseThrow().times().createdAt(),
            manifest.rows());
    logger.info(
        "collection '{}' continues version {} of {}", name, result.version(), result.createdAt());
    return result;
  }

  private void requireStandbyOrNothing(String name) {
    lifecycle.aliases().requireNone(name);
    if (lifecycle.entry(name).isPresent()) {
      throw taken(
          name,
          "has a writable collection of that name. If an earlier promotion has made it, nothing is"
              + " left to do. Otherwise rename that collection first");
    }
    Optional<ExternalEntry> external = new ExternalCollections(lifecycle.metadata()).find(name);
    if (external
        .filter(each -> !(each instanceof AttachmentEntry entry && entry.isStandby()))
        .isPresent()) {
      throw taken(
          name,
          ("has a federation of that name, or an attachment from elsewhere than shared:%s. Promote"
                  + " a standby by the name in its location")
              .formatted(name));
    }
  }

  private static VicinalException taken(String name, String why) {
    return new VicinalException(
        ErrorCode.COLLECTION_EXISTS, "Cannot promote '%s': this cluster %s".formatted(name, why));
  }
}
