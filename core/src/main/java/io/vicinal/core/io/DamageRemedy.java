package io.vicinal.core.io;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.util.function.Supplier;

/** Words what to do about a damaged file. No step loses sound data. */
public final class DamageRemedy {
  /** For a collection without other replicas. */
  public static final String ONLY_COPY =
      "put it back from a copy and restart, or restore a backup under another name. Copy the data"
          + " directory before you replace the collection or drop it: its other files may hold"
          + " newer writes";

  /** For a file without which a node cannot start, if there are no other nodes. */
  public static final String ONLY_NODE =
      "copy the data directory first, since it may hold newer writes than any backup."
          + " Then put the file back from a copy and restart, or restore a backup on an empty"
          + " directory";

  /** For a backup that is to be restored. */
  public static final String BACKUP =
      "restore another backup, or put the file back from a copy of the backups. Keep"
          + " this backup until a newer one is verified";

  /** For an index directory. */
  public static final String DIRECTORY = "put the file back, or write a new version";

  private DamageRemedy() {}

  /** For a file without which a member of a cluster cannot start. */
  public static String ofMember(String node) {
    return ("while all other nodes are ready, move the data directory of node '%s' aside, and"
            + " start it with an empty one and the current cluster.members: it copies its shards"
            + " from them. Keep the old directory until the node is ready. If other nodes have"
            + " damage too, empty none, and put the file back from a copy of this node")
        .formatted(node);
  }

  /** Does some work, and adds a remedy to its error if that is {@link ErrorCode#DAMAGED_FILE}. */
  public static <T> T advising(String remedy, Supplier<T> work) {
    try {
      return work.get();
    } catch (VicinalException e) {
      throw e.code() == ErrorCode.DAMAGED_FILE ? added(e, remedy) : e;
    }
  }

  /** The same damage with a remedy. */
  public static VicinalException added(VicinalException damage, String remedy) {
    return new VicinalException(
        ErrorCode.DAMAGED_FILE, damage.getMessage() + "; " + remedy, damage);
  }

  /**
   * For one of several replicas.
   *
   * @param others where the rest are, as in "the nodes [b, c]"
   */
  public static String ofReplica(String others) {
    return ("other replicas are on %s, so do not drop or restore the collection. They answer"
            + " instead from now on, and a running node replaces its damaged replica with a copy"
            + " of theirs")
        .formatted(others);
  }

  /** The error for a request to something damaged, such as "collection 'books', shard 0". */
  public static VicinalException error(String subject, RuntimeException damage, String remedy) {
    return new VicinalException(
        ErrorCode.DAMAGED_FILE,
        "Cannot read " + subject + ": " + damage.getMessage() + "; " + remedy,
        damage);
  }
}
