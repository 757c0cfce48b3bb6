package io.vicinal.cluster.peer;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.engine.FutureValue;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Optional;
import java.util.UUID;

/**
 * What a node asks of another about a log, or the state beside it. As bytes, in little-endian
 * order:
 *
 * <pre>
 *  0       1       2               4                           20
 * +-------+-------+---------------+---------------------------+------
 * |version| kind  | zeros         | group of the log          | body
 * +-------+-------+---------------+---------------------------+------
 * </pre>
 *
 * @param kind what is asked
 * @param group of the log
 * @param body depends on the kind
 */
public record PeerRequest(Kind kind, UUID group, ByteBuffer body) {
  private static final int VERSION = 1;
  private static final int HEADER_BYTES = 4 + 2 * Long.BYTES;

  /** Other releases recognise the error by these words, which therefore never change. */
  private static final String UNKNOWN = "a request of another node that this release does not know";

  /** What is asked. The first three are for the node that leads the log. */
  public enum Kind {
    /** To submit an entry, which is the body. */
    SUBMIT(0),
    /** To write a batch, an Arrow message, together with others. */
    WRITE(1),
    /** The same of a batch with the columns of patches and conditions. */
    WRITE_CONDITIONALLY(2),
    /** To keep the state of a shard as it is and say what it consists of: {@link OfferedState}. */
    OFFER_STATE(3),
    /**
     * As {@link #OFFER_STATE}, of what the asked node has applied. It needs no leader, unless that
     * state diverges from the history in the body, which earlier releases ignore.
     */
    OFFER_APPLIED_STATE(60),
    /** To catch up with a log and not to lead it, so that the asking node may forget its own. */
    PREPARE_NEW_LOG(61),
    /** As {@link #OFFER_STATE} of the present state, refused if a snapshot cannot be read. */
    OFFER_WHOLE_STATE(62),
    /**
     * To refuse unless its replica works. Nodes know it that know all requests of a repair. Since
     * release 0.4.0, the response is {@code StoppedReplica.describeCopy}.
     */
    REPLICA_WORKS(63),
    /** To take a {@link DigestStep}. It needs {@link Feature#DIGESTS}. */
    DIGEST(70),
    /** To send a {@linkplain OfferedState.Part part} of it; the answer is bytes of the file. */
    READ_STATE(4),
    /** To keep it no longer; the body is as that of {@link #READ_STATE}. */
    END_OFFER(5),
    /** To let a node take part that has a new data directory: {@link JoinMessage}. */
    INTRODUCE(6),
    /**
     * Up to which entry a reader must wait to see everything that was acknowledged. With a body,
     * the leader need not confirm that it still leads.
     */
    READ(7),
    /**
     * The keys of an encrypted directory, themselves encrypted, as its {@code KeyRing} has them.
     */
    DATA_KEYS(8),
    /** To read of a shard that the asked node has; {@code ShardRequestHandler} says more. */
    READ_SHARD(9),
    /** To search some shards that the asked node has; see {@link Feature#BATCH_SEARCH}. */
    SEARCH(30),
    /** To have a snapshot ready as the first records of a shard: {@code Preparation}. */
    PREPARE_SHARD(10),
    /** To answer if the asked node has opened a log, and to fail otherwise. */
    HAS_LOG(11),
    /** To delete what was prepared for a collection, whose UUID is in place of the group. */
    DISCARD_PREPARED(12),
    /** As {@link #WRITE}, of a transaction, which a leader that cannot apply it must not log. */
    COMMIT(13),
    /** To submit a step of a transaction, in turn with writes; the body is its entry. */
    STEP(14),
    /** To submit the entry that freezes a shard, which is the body, unless it had its effect. */
    FREEZE(19),
    /** As {@link #FREEZE}, of a fence; it may be repeated. Nodes know it that know retention. */
    FENCE(56),
    /** To get ready for the split into the layout whose UUID is in place of the group. */
    PREPARE_SPLIT(20),
    /**
     * To say what stands against an automatic split of a layout; see {@code SplitPreflight}. It
     * needs {@link Feature#BALANCING}.
     */
    CHECK_SPLIT(88),
    /** To write the new shards of that split; the body has an int64 for each old one. */
    DIVIDE(21),
    /** Which versions of entries the node applies: {@link VersionMessage}, as is the answer. */
    VERSIONS(23),
    /** To take a step of a snapshot of several shards, as the leader: {@link SnapshotStep}. */
    CUT(24),
    /** To send the catalog; the body has the members of its log, sorted, with commas between. */
    CATALOG(25),
    /** To report the asked node's health: {@code HealthReport}. */
    HEARTBEAT(80),

    /**
     * As {@link #READ} of the catalog, and to grant a lease on its names to the node that the body
     * names. The result has one byte if the lease is granted, and is empty otherwise.
     */
    LEASE_NAMES(81),

    /** To give up that lease, because a name is about to change. */
    REVOKE_NAMES(82),

    /** To hand the leadership of a shard to the node that the body names. */
    TRANSFER_LEADERSHIP(83),

    /** To say how much room its disk has, and how large its shards are: {@code DiskUse}. */
    DISK_USE(50),
    /**
     * To note that a node is short of disk space. The body is its {@code DiskState}, a space and
     * its name; the response is the state of the asked node. It needs {@link
     * Feature#DISK_SHORTAGE}.
     */
    DISK_SHORTAGE(75),
    /** To list or cancel jobs of the asked node; {@code Jobs} says more. */
    JOBS(40),
    /** To name the embedding models of the asked node; {@code ModelPreflight} says more. */
    MODELS(110),

    /** To follow the latest catalog. Nodes know it that know the ids of schemas. */
    FOLLOW_CATALOG(41),
    /** To say how far the purge of a collection is, whose UUID is in place of the group. */
    PURGE_STATE(55),
    /**
     * To say which shared segments the node needs; see {@code Census}. It needs {@link
     * Feature#SHARED_SEGMENTS}.
     */
    CENSUS(111),
    /** To take a {@link VersionStep} as the leader. It needs {@link Feature#SHARED_SEGMENTS}. */
    SHARED_VERSION(112),
    /**
     * To write batches without patches and conditions, all or none; the body is an entry of them.
     * It needs {@link Feature#WRITE_ALL}.
     */
    WRITE_ALL(26);

    private final int code;

    Kind(int code) {
      this.code = code;
    }

    private static Optional<Kind> of(int code) {
      return Arrays.stream(values()).filter(kind -> kind.code == code).findAny();
    }
  }

  /** The bytes of this request; the body is copied. */
  public ByteBuffer encode() {
    ByteBuffer bytes =
        ByteBuffer.allocate(HEADER_BYTES + body.remaining()).order(ByteOrder.LITTLE_ENDIAN);
    bytes.put((byte) VERSION).put((byte) kind.code).putShort((short) 0);
    bytes.putLong(group.getMostSignificantBits()).putLong(group.getLeastSignificantBits());
    return bytes.put(body.duplicate()).flip();
  }

  /**
   * The inverse of {@link #encode}; the body is a view of the bytes.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} when a newer release asks for what
   *     this one does not know, or it is no request
   */
  public static PeerRequest decode(ByteBuffer bytes) {
    ByteBuffer source = bytes.slice().order(ByteOrder.LITTLE_ENDIAN);
    Optional<Kind> kind =
        source.remaining() < HEADER_BYTES || source.get(0) != VERSION
            ? Optional.empty()
            : Kind.of(source.get(1));
    if (kind.isEmpty()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          UNKNOWN
              + "; expected version "
              + VERSION
              + " and a kind among "
              + Arrays.toString(Kind.values()));
    }
    UUID group = new UUID(source.getLong(4), source.getLong(4 + Long.BYTES));
    return new PeerRequest(kind.get(), group, source.position(HEADER_BYTES).slice());
  }

  /** Whether some bytes are a request of the kind {@link Kind#SEARCH}. */
  public static boolean isSearch(ByteBuffer bytes) {
    return bytes.remaining() >= HEADER_BYTES && bytes.get(bytes.position() + 1) == Kind.SEARCH.code;
  }

  /** Whether a request failed because the asked node is too old to know its kind. */
  public static boolean isUnknownKind(Throwable failure) {
    return FutureValue.cause(failure) instanceof VicinalException known
        && known.code() == ErrorCode.INVALID_ARGUMENT
        && String.valueOf(known.getMessage()).startsWith(UNKNOWN);
  }
}
