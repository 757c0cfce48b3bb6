package io.vicinal.client.verify;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Snapshot;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VicinalException;
import io.vicinal.arrow.digest.DigestBatches;
import io.vicinal.arrow.digest.RangeDigests;
import io.vicinal.client.BatchStream;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.client.ScanEndpoint;
import io.vicinal.protocol.DigestJson;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds the state of a collection that a verification reads, as a temporary snapshot.
 *
 * <p>The source must be read after the snapshot is taken. Otherwise a row that is inserted and
 * streamed between the two reads would look like an extra record.
 */
public final class ComparedState implements AutoCloseable {
  /** How long the snapshot of a killed verification stays. */
  private static final Duration KEEP_FOR = Duration.ofDays(1);

  /** The refusals of a snapshot for a reader's key, a federation or a full disk. */
  private static final Set<ErrorCode> NO_SNAPSHOT =
      Set.of(ErrorCode.FORBIDDEN, ErrorCode.INVALID_ARGUMENT, ErrorCode.READ_ONLY);

  private final RemoteCollection collection;
  private final @Nullable String snapshot;

  private ComparedState(RemoteCollection collection, @Nullable String snapshot) {
    this.collection = collection;
    this.snapshot = snapshot;
  }

  /** Takes a snapshot, which needs the role write. */
  public static ComparedState forRepair(RemoteCollection collection) {
    SnapshotAddress.requireCollection(collection.name());
    String name = Snapshot.POSITION_PREFIX + "verify-" + UUID.randomUUID();
    collection.createSnapshot(name, Optional.of(KEEP_FOR));
    return new ComparedState(collection, name);
  }

  /** Takes a snapshot if that is possible, and otherwise warns and reads the present records. */
  public static ComparedState forReport(RemoteCollection collection, Consumer<String> warnings) {
    if (SnapshotAddress.parse(collection.name()).isPresent()) {
      return new ComparedState(collection, null);
    }
    try {
      return forRepair(collection);
    } catch (VicinalException e) {
      if (!NO_SNAPSHOT.contains(e.code())) {
        throw e;
      }
      warnings.accept(
          "'%s' is compared without a snapshot, so concurrent writes may appear as differences: %s"
              .formatted(collection.name(), e.getMessage()));
      return new ComparedState(collection, null);
    }
  }

  /** Plans a scan of the state's digests, with one endpoint for each shard. */
  public List<ScanEndpoint> plan(RemoteDatabase database, DigestJson wanted) {
    RemoteCollection state =
        snapshot == null
            ? collection
            : database.collection(new SnapshotAddress(collection.name(), snapshot).toString());
    return state.planDigests(wanted);
  }

  /** Reads the digests of key ranges from an endpoint of {@link #plan}. */
  public static RangeDigests readRanges(RemoteCollection collection, ScanEndpoint endpoint) {
    RangeDigests digests = new RangeDigests();
    try (BatchStream batches = collection.openScan(endpoint)) {
      while (batches.loadNext()) {
        DigestBatches.readRanges(batches.root(), digests);
      }
    }
    return digests;
  }

  @Override
  public void close() {
    if (snapshot != null) {
      collection.deleteSnapshot(snapshot);
    }
  }
}
