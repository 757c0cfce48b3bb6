package io.vicinal.cluster.raft.ratis;

import io.vicinal.api.VicinalException;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.io.StorageDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;

/**
 * Writes the term and the vote of a member in the place of Ratis, in its format.
 *
 * <p>Ratis replaces the file even when the new one could not be written. An election on a full disk
 * so makes a member forget its vote, after which it must not start again; and the disks of replicas
 * tend to fill at the same time. Here the former file stays. Thread safe.
 */
final class VoteFile implements RaftStorageMetadataFile {
  private final StorageDirectory directory;
  private final Consumer<VicinalException> failed;
  private RaftStorageMetadata written;

  /**
   * The file in the directory of a log.
   *
   * @param failed stops the member, which has a term in mind that is not on its disk
   */
  VoteFile(
      StorageDirectory directory, RaftStorageMetadata written, Consumer<VicinalException> failed) {
    this.directory = directory;
    this.written = written;
    this.failed = failed;
  }

  /** Takes over for a member that was just opened. Ratis has no setting for that. */
  static void install(RaftServer.Division member, Consumer<VicinalException> failed)
      throws IOException {
    RaftStorage storage = member.getRaftStorage();
    StorageDirectory directory =
        FileSystemDirectory.open(storage.getStorageDir().getCurrentDir().toPath());
    // Ratis changes term and vote under this monitor.
    synchronized (member) {
      VoteFile votes = new VoteFile(directory, storage.getMetadataFile().getMetadata(), failed);
      RatisInternals.replaceStorage(member.getRaftLog(), new Storage(storage, votes));
    }
  }

  @Override
  public synchronized RaftStorageMetadata getMetadata() {
    return written;
  }

  @Override
  public synchronized void persist(RaftStorageMetadata next) throws IOException {
    if (next.equals(written)) {
      return;
    }
    // Names of nodes have no character that a properties file escapes.
    String content = "term=" + next.getTerm() + "\nvotedFor=" + next.getVotedFor() + "\n";
    try {
      directory.writeAtomically(LogDamage.METADATA, StandardCharsets.UTF_8.encode(content));
      written = next;
    } catch (VicinalException e) {
      failed.accept(e);
      throw new IOException(e.getMessage(), e);
    }
  }

  private record Storage(RaftStorage rest, VoteFile votes) implements RaftStorage {
    @Override
    public RaftStorageMetadataFile getMetadataFile() {
      return votes;
    }

    @Override
    public void initialize() throws IOException {
      rest.initialize();
    }

    @Override
    public RaftStorageDirectory getStorageDir() {
      return rest.getStorageDir();
    }

    @Override
    public RaftServerConfigKeys.Log.CorruptionPolicy getLogCorruptionPolicy() {
      return rest.getLogCorruptionPolicy();
    }

    @Override
    public void close() throws IOException {
      rest.close();
    }
  }
}
