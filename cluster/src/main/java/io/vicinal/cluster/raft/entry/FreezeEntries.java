package io.vicinal.cluster.raft.entry;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.cluster.peer.Feature;
import java.util.UUID;

/** The entries that freeze and thaw a shard. Their part is a JSON object that names the split. */
public final class FreezeEntries {
  private static final String SPLIT = "split";

  private FreezeEntries() {}

  /** An entry that freezes a shard for the split into the layout with that UUID. */
  public static LogEntry freeze(UUID split) {
    return entry(EntryType.FREEZE, split);
  }

  /** An entry that thaws a shard if it is frozen for that split. */
  public static LogEntry thaw(UUID split) {
    return entry(EntryType.THAW, split);
  }

  /** What stands for the split in the entries that fence a shard for a drop. No layout has it. */
  public static UUID fence(long dropId) {
    return new UUID(0, dropId);
  }

  /** Whether a UUID is that of a {@link #fence}. */
  public static boolean isFence(UUID split) {
    return split.getMostSignificantBits() == 0;
  }

  /** An entry without any effect that every release applies: the thaw of no split. */
  public static LogEntry noOp() {
    return thaw(new UUID(0, 0));
  }

  private static LogEntry entry(EntryType type, UUID split) {
    ObjectNode json = JsonPart.create().put(SPLIT, split.toString());
    return JsonPart.entry(Feature.SPLITS, type, json);
  }

  /** The split that an entry of either type names. */
  public static UUID split(LogEntry entry, String location) {
    return JsonPart.decode(entry, location).uuid(SPLIT);
  }
}
