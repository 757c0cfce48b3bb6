package io.vicinal.server.lake;

import io.vicinal.api.Attachment;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.metadata.ExternalCollections;
import io.vicinal.core.catalog.AttachmentEntry;
import io.vicinal.core.directory.VersionId;
import io.vicinal.core.engine.CloseReason;
import io.vicinal.core.engine.collection.DirectoryFollower;
import io.vicinal.core.engine.collection.DirectoryVersion;
import io.vicinal.core.io.DamageRemedy;
import io.vicinal.core.io.DamagedFileException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs each read of an attached collection on one version of its directory, which is as recent as
 * the read asks for. Thread safe.
 */
record AttachedDirectory(
    AttachmentEntry entry, ExternalCollections catalog, DirectoryFollower follower) {
  /** How long a read waits for a version, unless it has a timeout of its own. */
  private static final Duration VERSION_TIMEOUT = Duration.ofSeconds(20);

  /** Looks for a new version in the background. The follower logs and keeps a failure. */
  void poll() {
    if (!follower.isResting()) {
      Future<?> unused = follower.poll();
    }
  }

  /** Opens the first version for whoever attaches it, and so can correct its location. */
  void open() {
    await(follower.check(), Optional.empty(), ErrorCode.INVALID_ARGUMENT);
  }

  /** Returns when the latest version is served. */
  void awaitLatest(Optional<Duration> timeout) {
    await(follower.check(), Optional.of(timeout.orElse(VERSION_TIMEOUT)), ErrorCode.UNAVAILABLE);
  }

  /** The present version, which the caller closes. If there is none yet, it waits for one. */
  DirectoryVersion acquire() {
    return follower
        .acquire()
        .orElseGet(() -> {
          await(follower.poll(), Optional.of(VERSION_TIMEOUT), ErrorCode.UNAVAILABLE);
          return follower.acquire().orElseThrow();
        });
  }

  /**
   * Reads a version. If one of its files has gone or is damaged, and the directory has another
   * version by now, that is read instead.
   */
  <T> T read(ReadOptions options, Function<DirectoryVersion, T> read) {
    catalog.requireAtLevel(entry, options);
    await(options);
    try (DirectoryVersion version = acquire()) {
      try {
        return read.apply(version);
      } catch (DamagedFileException e) {
        requireReplaced(version.versionId(), e);
      }
    }
    try (DirectoryVersion version = acquire()) {
      try {
        return read.apply(version);
      } catch (DamagedFileException e) {
        throw damaged(version.versionId(), e);
      }
    }
  }

  /** A step of a scan that has returned records, and so cannot go on in another version. */
  <T> T continueScan(VersionId versionId, Supplier<T> step) {
    try {
      return step.get();
    } catch (DamagedFileException e) {
      requireReplaced(versionId, e);
      throw new VicinalException(
          ErrorCode.UNAVAILABLE,
          ("Cannot finish the scan of collection '%s': version %d of %s was replaced, and has lost"
                  + " %s. Scan again, or keep versions longer with %s")
              .formatted(
                  entry.name(), versionId.number(), entry.location(), e.file(), retentionOption()),
          e);
    }
  }

  private String retentionOption() {
    return AttachmentEntry.sharedCollection(entry.location()).isPresent()
        ? "the publishing cluster's shared.version-retention"
        : "Spark's keep-versions-hours";
  }

  /** Looks for a new version, and throws the damage of the old one if there is none to read. */
  private void requireReplaced(VersionId versionId, DamagedFileException damage) {
    if (serves(versionId)) {
      try {
        awaitLatest(Optional.empty());
      } catch (VicinalException e) {
        throw new VicinalException(
            e.code(), cannotRead(versionId, damage) + ". " + e.getMessage(), e);
      }
      if (serves(versionId)) {
        throw damaged(versionId, damage);
      }
    }
  }

  private boolean serves(VersionId versionId) {
    try (DirectoryVersion present = acquire()) {
      return present.versionId().equals(versionId);
    }
  }

  private VicinalException damaged(VersionId versionId, DamagedFileException damage) {
    return new VicinalException(
        ErrorCode.DAMAGED_FILE,
        cannotRead(versionId, damage) + "; " + DamageRemedy.DIRECTORY,
        damage);
  }

  private String cannotRead(VersionId versionId, DamagedFileException damage) {
    return "Cannot read version %d of attached collection '%s': %s"
        .formatted(versionId.number(), entry.name(), damage.getMessage());
  }

  private void await(ReadOptions options) {
    boolean isRecent =
        switch (options.level()) {
          case ANY -> true;
          case BOUNDED -> follower.wasCheckedWithin(options.maxStaleness().orElseThrow());
          case LEADER, LINEARIZABLE -> false;
        };
    if (isRecent && (options.after() == 0 || version() >= options.after())) {
      return;
    }
    awaitLatest(options.shardTimeout());
    if (version() < options.after()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "after is %d; expected a version of %s, of which the latest is %d"
              .formatted(options.after(), entry.location(), version()));
    }
  }

  /** Waits for a check, and gives a location that is wrong or not allowed the caller's code. */
  private void await(Future<Void> check, Optional<Duration> timeout, ErrorCode ofLocation) {
    String failed =
        "Cannot open the latest version of attached collection '" + entry.name() + "': ";
    try {
      check.get(timeout.map(Duration::toNanos).orElse(Long.MAX_VALUE), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      VicinalException cause = (VicinalException) Objects.requireNonNull(e.getCause());
      ErrorCode code = cause.code() == ErrorCode.INVALID_ARGUMENT ? ofLocation : cause.code();
      VicinalException error = new VicinalException(code, failed + cause.getMessage(), cause);
      throw code == ErrorCode.DAMAGED_FILE
          ? DamageRemedy.added(error, DamageRemedy.DIRECTORY)
          : error;
    } catch (TimeoutException e) {
      throw new VicinalException(
          ErrorCode.UNAVAILABLE,
          failed + "it takes more than " + timeout.orElseThrow() + "; try again",
          e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new VicinalException(ErrorCode.UNAVAILABLE, failed + "interrupted", e);
    }
  }

  private long version() {
    try (DirectoryVersion present = acquire()) {
      return present.versionId().number();
    }
  }

  Attachment describe() {
    return new Attachment(
        entry.location(), version(), follower.failure().map(VicinalException::getMessage));
  }

  /** Waits for no store. */
  Attachments.Status status() {
    Optional<DirectoryVersion> present = follower.acquire();
    try {
      return new Attachments.Status(
          present.map(version -> version.reader().statistics()),
          follower.failure().isPresent(),
          present.map(version -> version.reader().observedRecall()).orElse(Map.of()));
    } finally {
      present.ifPresent(DirectoryVersion::close);
    }
  }

  void close(CloseReason how) {
    follower.close(how);
  }
}
