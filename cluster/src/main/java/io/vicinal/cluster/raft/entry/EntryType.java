package io.vicinal.cluster.raft.entry;

import java.util.Optional;

/** What an entry does. The codes are a part of the format and are never used again. */
public enum EntryType {
  /** Changes records of a shard: each part is a batch of writes; see {@code EntryBatchFormat}. */
  WRITE(1),
  /**
   * A slice of an entry that is too large for the log: one part says which, the other is the slice;
   * see {@link EntrySlices}.
   */
  SLICE(2),
  /** Creates a collection: one part, a JSON object with its UUID and its specification. */
  CREATE_COLLECTION(3),
  /** Drops a collection: one part, a JSON object with its number. */
  DROP_COLLECTION(4),
  /** Adds an API key: one part, a JSON object with what is known of it. */
  CREATE_KEY(5),
  /** Takes an API key away: one part, a JSON object with its name. */
  REVOKE_KEY(6),
  /** Keeps the records of its position: one part, a JSON object that says under which name. */
  KEEP_SNAPSHOT(7),
  /** Deletes a snapshot: one part, a JSON object with its name. */
  FORGET_SNAPSHOT(8),
  /** Changes which nodes have a shard: one part, a JSON object that says from which to which. */
  MOVE_SHARD(9),
  /** Changes which nodes there are: one part, a JSON object with those before and after. */
  CHANGE_NODES(10),
  /**
   * Has a shard hold a piece of a part of a transaction; see {@link StepEntries}, as of the next
   * four.
   */
  STAGE(11),
  /** Decides what becomes of staged parts. */
  DECIDE(12),
  /** Begins an epoch of a writer. */
  CLAIM(13),
  /** Applies decisions. */
  APPLY(14),
  /** Forgets decisions that every shard has applied. */
  FINISH(15),
  /** Creates a federation or attachment: one part, a JSON object as the catalog has it. */
  CREATE_EXTERNAL(16),
  /** Drops a federation or attachment: one part, a JSON object with its UUID. */
  DROP_EXTERNAL(17),
  /** Begins, finishes or cancels the split of a collection: one part; see {@link SplitStep}. */
  SPLIT(19),
  /** Stops all changes of a shard for a split: one part; see {@link FreezeEntries}. */
  FREEZE(20),
  /** Lets a shard change again after a split was cancelled: one part, as of {@link #FREEZE}. */
  THAW(21),
  /** Creates, switches or drops an alias: one part, a JSON object; see {@link AliasChange}. */
  SET_ALIAS(25),
  /** Rotates an API key or changes its limits: one part; see {@link KeyReplacement}. */
  REPLACE_KEY(27),

  /** Gives a collection a schema: one part; see {@link Alteration}. */
  ALTER_COLLECTION(28),

  /** Gives a collection another name: one part; see {@link Renaming}. */
  RENAME_COLLECTION(29),

  /** Has every replica of a shard remove deleted values from its files; see {@link StepEntries}. */
  PURGE(35),

  /** Deletes writers, and fences their ids; see {@link StepEntries}. */
  DELETE_WRITERS(36),

  /** Lets a collection have more writers; see {@link StepEntries}. */
  RAISE_WRITER_LIMIT(37),

  /** Changes the ledger of a shard's shared segments; see {@link StepEntries}. */
  SHARE(38),
  /** Adds one to the generation of the store of shared segments: one part, an empty JSON object. */
  RAISE_STORE_GENERATION(39);

  private final int code;

  EntryType(int code) {
    this.code = code;
  }

  /** What stands for it in an entry. */
  public int code() {
    return code;
  }

  static Optional<EntryType> of(int code) {
    for (EntryType type : values()) {
      if (type.code == code) {
        return Optional.of(type);
      }
    }
    return Optional.empty();
  }
}
