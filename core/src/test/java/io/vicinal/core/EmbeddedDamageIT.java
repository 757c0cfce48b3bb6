package io.vicinal.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCategory;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.core.encryption.Encryption;
import io.vicinal.core.encryption.TestKeys;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.FaultyDirectory.Unsynced;
import io.vicinal.testkit.Sample;
import io.vicinal.testkit.Seed;
import io.vicinal.testkit.WriteHistory;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Flips a bit in each byte of each file of a small database, and cuts each file at each length:
 * what is read then is an error that says so, or what was written. A {@link Sample} leaves some
 * out.
 */
class EmbeddedDamageIT {
  private final WriteHistory history = new WriteHistory();
  private final SplittableRandom random = Seed.ofRun().random();
  private Encryption encryption = Encryption.NONE;
  private int stride = 1;
  private int detected;
  private int harmless;

  /** A part of the places, each of which takes longer; the keys are there twice. */
  @Test
  @Tag("slow") // The next test damages plain files, and EncryptedDirectoryTest damages frames.
  void answersNothingWrongFromDamagedEncryptedFiles() {
    encryption = TestKeys.under(1);
    stride = 29;
    FaultyDirectory intact = FaultyDirectory.create();
    live(intact);
    damageAll(intact, intact, "");
    assertThat(detected).isGreaterThan(2 * harmless).isGreaterThan(400);
  }

  @Test
  void answersNothingWrongFromDamagedFiles() {
    stride = Sample.stride();
    FaultyDirectory intact = FaultyDirectory.create();
    live(intact);
    damageAll(intact, intact, "");
    // Most of what there is has a checksum; a torn end of the log may be cut, and a file deleted.
    assertThat(detected).isGreaterThan(10 * harmless).isGreaterThan(10_000 / stride);
  }

  private void live(FaultyDirectory disk) {
    try (EmbeddedDatabase database = DatabaseLife.open(disk, encryption)) {
      EmbeddedCollection collection = database.createCollection(DatabaseLife.SPEC);
      history.write(collection, List.of(upsert(1), upsert(2), upsert(3)));
      history.createSnapshot(collection, "s");
      history.write(collection, List.of(upsert(2), new Mutation.Delete(RecordId.of("k1"))));
      collection.flush();
      history.write(collection, List.of(upsert(4)));
    }
  }

  private void damageAll(FaultyDirectory disk, FaultyDirectory directory, String path) {
    for (String file : directory.list()) {
      byte[] bytes = directory.bytes(file);
      for (int at = 0; at < bytes.length; at += stride) {
        byte[] flipped = bytes.clone();
        flipped[at] ^= (byte) (1 << random.nextInt(8));
        check(disk, directory, file, flipped, path + file + ", byte " + at + " flipped");
        check(disk, directory, file, Arrays.copyOf(bytes, at), path + file + ", cut to " + at);
      }
      directory.overwrite(file, bytes);
    }
    directory
        .subdirectories()
        .forEach(name -> damageAll(disk, directory.subdirectory(name), path + name + "/"));
  }

  private void check(
      FaultyDirectory disk, FaultyDirectory directory, String file, byte[] damaged, String what) {
    directory.overwrite(file, damaged);
    // A copy: opening changes files.
    FaultyDirectory copy = disk.afterPowerFailure(Unsynced.KEPT, 0);
    String where = what + ", " + Seed.ofRun();
    try (EmbeddedDatabase database = DatabaseLife.open(copy, encryption)) {
      history.check(database, "c", where);
      harmless++;
    } catch (VicinalException e) {
      assertThat(e.code().category()).as("%s: %s", where, e).isEqualTo(ErrorCategory.DAMAGED);
      detected++;
    }
  }

  private static Mutation upsert(int key) {
    return new Mutation.Upsert(
        new VectorRecord(
            RecordId.of("k" + key),
            Map.of("v", DenseVector.of(key, -key)),
            Map.of("n", (long) key)));
  }
}
