package io.vicinal.cluster.peer;

import io.vicinal.protocol.snapshot.SnapshotResponse;
import java.nio.ByteBuffer;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A request to the leader of a shard for one step of a consistent snapshot. Immutable.
 *
 * @param action what it is to do
 * @param cut tells this attempt from others that hold the same shard
 * @param leaseMillis of {@link Action#HOLD}: after how long writes go on in any case
 * @param snapshot of {@link Action#KEEP}: its name and times; its sequence number is where the
 *     shard must still be
 */
public record SnapshotStep(
    Action action, UUID cut, long leaseMillis, @Nullable SnapshotResponse snapshot) {
  /** The steps, in their order. */
  public enum Action {
    /** To answer with the {@link Position}, while writes go on. */
    LOOK,
    /** To seal what is in memory, so that little is left for when writes wait. */
    SEAL,
    /** To hold new writes back, and answer with the {@link Position} after those under way. */
    HOLD,
    /** To keep the snapshot if the shard is still there, and then let writes go on. */
    KEEP,
    /** To let writes go on. */
    RELEASE
  }

  /**
   * Where a shard is.
   *
   * @param entry the last one that changed its state
   * @param applied the number of the last commit that it has applied
   * @param decided of the first shard: the number of the last commit of its collection
   */
  public record Position(long entry, long applied, long decided) {
    /** The result of {@link Action#LOOK} and {@link Action#HOLD}. */
    public ByteBuffer encode() {
      return PeerJson.encode(this);
    }

    /** The inverse of {@link #encode}. */
    public static Position decode(ByteBuffer bytes) {
      return PeerJson.decode(bytes, Position.class);
    }
  }

  /** The body of a request of kind {@link PeerRequest.Kind#CUT}. */
  public ByteBuffer encode() {
    return PeerJson.encode(this);
  }

  /** The inverse of {@link #encode}. */
  public static SnapshotStep decode(ByteBuffer bytes) {
    return PeerJson.decode(bytes, SnapshotStep.class);
  }
}
