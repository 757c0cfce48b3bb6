package io.vicinal.core.io;

import java.nio.ByteBuffer;

/** Refuses every change of a directory, with an {@link IllegalStateException}. */
public abstract class ReadOnlyDirectory implements StorageDirectory {
  @Override
  public final AppendableFile create(String file) {
    throw refusal("create " + file);
  }

  @Override
  public final AppendableFile append(String file) {
    throw refusal("append to " + file);
  }

  @Override
  public final void rename(String from, String to) {
    throw refusal("rename " + from);
  }

  @Override
  public final void delete(String file) {
    throw refusal("delete " + file);
  }

  @Override
  public final void renameSubdirectory(String from, String to) {
    throw refusal("rename " + from);
  }

  @Override
  public final void deleteSubdirectory(String name) {
    throw refusal("delete " + name);
  }

  @Override
  public final void sync() {
    throw refusal("sync");
  }

  @Override
  public final void writeAtomically(String file, ByteBuffer content) {
    throw refusal("write " + file);
  }

  private IllegalStateException refusal(String change) {
    return new IllegalStateException(
        "cannot " + change + " in " + location() + ", which is open for reading only");
  }
}
