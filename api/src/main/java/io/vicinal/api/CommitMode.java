package io.vicinal.api;

/** What a {@linkplain Staging#commit commit} does with the records that the collection has. */
public enum CommitMode {
  /** They stay, unless a part replaces or deletes them. */
  APPEND,
  /** They are deleted: the collection has what the parts have and nothing else. */
  REPLACE
}
