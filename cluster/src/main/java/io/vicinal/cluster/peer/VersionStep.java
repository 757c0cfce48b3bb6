package io.vicinal.cluster.peer;

import io.vicinal.core.directory.VersionFolder;
import io.vicinal.core.directory.VersionId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A request to the leader of a shard for one step of a shared collection's version. Immutable.
 *
 * @param collection the name under which the version is published
 * @param number that of the version; 0 in {@link Action#PUBLISH}
 * @param job tells this attempt from others
 * @param position of {@link Action#CUT}: where the shard must still be
 * @param keepMillis of {@link Action#PUBLISH}: for how long a reader needs the version
 */
public record VersionStep(
    Action action,
    String collection,
    long number,
    UUID job,
    SnapshotStep.@Nullable Position position,
    long keepMillis) {
  /** The steps, in their order. */
  public enum Action {
    /** To have all other steps taken, as the leader of the first shard, and answer with an id. */
    PUBLISH,
    /** To refuse if the shard cannot take part, and to wait for a checkpoint that is under way. */
    PREPARE,
    /** To capture the shard's records. The answer has one byte if it was at its position. */
    CUT,
    /** To bring the captured records into the store, and answer with the shard's document. */
    EXPORT
  }

  /** The request for a version that has every write which was acknowledged before. */
  public static VersionStep publish(String collection, Duration keep) {
    return new VersionStep(Action.PUBLISH, collection, 0, UUID.randomUUID(), null, keep.toMillis());
  }

  /** One of the steps that the leader of the first shard asks for. */
  public static VersionStep of(
      Action action, VersionFolder version, SnapshotStep.Position position) {
    VersionId id = version.id();
    return new VersionStep(action, version.collection(), id.number(), id.job(), position, 0);
  }

  /** The version that the step belongs to. */
  public VersionFolder version() {
    return new VersionFolder(collection, new VersionId(number, job));
  }

  /** The body of a request of kind {@link PeerRequest.Kind#SHARED_VERSION}. */
  public ByteBuffer encode() {
    return PeerJson.encode(this);
  }

  /** The inverse of {@link #encode}. */
  public static VersionStep decode(ByteBuffer bytes) {
    return PeerJson.decode(bytes, VersionStep.class);
  }
}
