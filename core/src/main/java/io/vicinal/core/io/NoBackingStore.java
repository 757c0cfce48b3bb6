package io.vicinal.core.io;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.nio.ByteBuffer;
import java.util.Set;

/**
 * Stands for the store of a process that has none. It fails as a store that is down does, so that a
 * replica waits instead of stopping.
 */
final class NoBackingStore implements BackingStore {
  @Override
  public ReadableFile open(String folder, String name, long length) {
    return new Unreachable(folder + "/" + name, length);
  }

  @Override
  public Set<String> list(String folder) {
    throw refusal(folder);
  }

  @Override
  public void forgetClosedFiles() {}

  private static VicinalException refusal(String key) {
    return new VicinalException(
        ErrorCode.UNAVAILABLE,
        ("Cannot read %s: it is in the store of shared segments, and this process has no"
                + " shared.location; configure the location of its cluster")
            .formatted(key));
  }

  private record Unreachable(String location, long length) implements ReadableFile {
    @Override
    public void read(long position, ByteBuffer target) {
      throw refusal(location);
    }

    @Override
    public MappedRegion map(long position, long count) {
      throw refusal(location);
    }

    @Override
    public void close() {}
  }
}
