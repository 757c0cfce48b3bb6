package io.vicinal.core.manifest;

import io.vicinal.api.RecordId;
import io.vicinal.core.io.ChecksummedInput;
import io.vicinal.core.io.ChecksummedOutput;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FileHeader;
import io.vicinal.core.io.FileKind;
import io.vicinal.core.io.FormatVersions;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.manifest.Manifest.ManifestDeletes;
import io.vicinal.core.manifest.Tombstones.Digest;
import io.vicinal.core.manifest.Tombstones.Tombstone;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Reads and writes the {@link Tombstones} of a manifest. The file is named as the deletes of
 * segment 0, which does not exist, so it is shared, copied and deleted as they are.
 *
 * <pre>
 * file      = header count:int32 tombstone{count} footer
 * tombstone = version:int64 expiresAt:int64 id
 * id        = -1:int32 value:int64 | -2:int32 digest:16 bytes | length:int32 UTF-8
 * </pre>
 */
public final class TombstonesFile {
  /** What {@link ManifestStore#nextDeletesFile} is asked for. */
  public static final long SEGMENT = 0;

  private static final FormatVersions VERSIONS = FormatVersions.only(1);
  private static final int INT64_ID = -1;
  private static final int DIGEST = -2;

  /** Splits and restores share the file, so only the manifest's checksum ties it to a shard. */
  private static final UUID NO_OWNER = new UUID(0, 0);

  private TombstonesFile() {}

  /** Writes and syncs those that have not expired, if there are any. The caller syncs the name. */
  public static Optional<ManifestDeletes> write(
      StorageDirectory directory, String name, Tombstones tombstones, long now) {
    Map<RecordId, Tombstone> alive = tombstones.alive(now);
    Map<Digest, Tombstone> purged = tombstones.aliveDigests(now);
    int count = alive.size() + purged.size();
    if (count == 0) {
      return Optional.empty();
    }
    directory.delete(name);
    FileHeader header = new FileHeader(FileKind.TOMBSTONES, VERSIONS.newest(), NO_OWNER);
    try (ChecksummedOutput output = ChecksummedOutput.createFramed(directory, name, header)) {
      output.putInt(count);
      alive.forEach((id, tombstone) -> {
        output.putLong(tombstone.version());
        output.putLong(tombstone.expiresAt());
        writeId(id, output);
      });
      purged.forEach((digest, tombstone) -> {
        output.putLong(tombstone.version());
        output.putLong(tombstone.expiresAt());
        output.putInt(DIGEST);
        output.putLong(digest.high());
        output.putLong(digest.low());
      });
      output.finish();
      return Optional.of(new ManifestDeletes(name, count, output.fileChecksum()));
    }
  }

  private static void writeId(RecordId id, ChecksummedOutput output) {
    if (id instanceof RecordId.Text text) {
      byte[] bytes = text.value().getBytes(StandardCharsets.UTF_8);
      output.putInt(bytes.length);
      output.putBytes(bytes, 0, bytes.length);
    } else {
      output.putInt(INT64_ID);
      output.putLong(((RecordId.Int64) id).value());
    }
  }

  /**
   * Reads the file that a manifest names.
   *
   * @throws DamagedFileException when it is not what was written
   */
  public static Tombstones read(StorageDirectory directory, ManifestDeletes expected) {
    expected.checksum().verifyFramed(directory, expected.file());
    // All of it first: a damaged id would be refused as a user's.
    try (ChecksummedInput input = open(directory, expected)) {
      input.skip(input.remaining());
      input.finish();
    }
    try (ChecksummedInput input = open(directory, expected)) {
      Map<RecordId, Tombstone> all = new HashMap<>();
      Map<Digest, Tombstone> purged = new HashMap<>();
      for (int left = input.getInt(); left > 0; left--) {
        Tombstone tombstone = new Tombstone(input.getLong(), input.getLong());
        int length = input.getInt();
        if (length == DIGEST) {
          purged.put(new Digest(input.getLong(), input.getLong()), tombstone);
        } else {
          all.put(readId(input, length), tombstone);
        }
      }
      input.finish();
      int count = all.size() + purged.size();
      if (count != expected.rows()) {
        throw new DamagedFileException(
            input.location(), FileHeader.LENGTH, expected.rows() + " tombstones", "" + count);
      }
      return Tombstones.of(all, purged);
    }
  }

  private static ChecksummedInput open(StorageDirectory directory, ManifestDeletes file) {
    return ChecksummedInput.open(directory, file.file(), FileKind.TOMBSTONES, VERSIONS);
  }

  private static RecordId readId(ChecksummedInput input, int length) {
    if (length == INT64_ID) {
      return RecordId.of(input.getLong());
    }
    input.requireRemaining(length);
    byte[] bytes = new byte[length];
    input.getBytes(bytes, 0, length);
    return RecordId.of(new String(bytes, StandardCharsets.UTF_8));
  }
}
