package io.vicinal.core.encryption;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.catalog.Catalog;
import io.vicinal.core.catalog.DataDirectory;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.FaultyDirectory.Unsynced;
import io.vicinal.core.io.PowerFailure;
import io.vicinal.core.io.StorageDirectory;
import java.util.Arrays;
import java.util.UUID;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/**
 * The keys of a data directory: which are accepted, how they change, and what is said otherwise.
 */
class EncryptionTest {
  private static final String KEYS = DataDirectory.KEYS_FILE;
  private static final String COPY = DataDirectory.KEYS_COPY;

  private final FaultyDirectory disk = FaultyDirectory.create();

  @Test
  void encryptsADirectoryFromItsFirstFileOn() {
    createCatalog(TestKeys.under(1));
    assertThat(TestKeys.under(1).open(disk).isEncrypted()).isTrue();
    assertReadable(TestKeys.under(1));
  }

  @Test
  void namesTheKeyThatIsExpected() {
    createCatalog(TestKeys.under(1));
    String id = TestKeys.key(1).id();
    assertRefused(
        ErrorCode.INVALID_CONFIGURATION,
        () -> TestKeys.under(2).open(disk),
        "directory disk is encrypted under key '" + id + "'",
        "found ['" + TestKeys.key(2).id() + "']");
    assertRefused(
        ErrorCode.INVALID_CONFIGURATION,
        () -> Encryption.NONE.open(disk),
        "directory disk is encrypted under key '" + id + "'",
        "found none");
  }

  @Test
  void refusesAKeyForADirectoryThatIsNotEncrypted() {
    createCatalog(Encryption.NONE);
    assertRefused(
        ErrorCode.INVALID_CONFIGURATION,
        () -> TestKeys.under(1).open(disk),
        "directory disk is not encrypted");
  }

  @Test
  void reportsLostKeysAndWritesNoneInTheirPlace() {
    createCatalog(TestKeys.under(1));
    disk.delete(KEYS);
    disk.delete(COPY);
    for (Encryption encryption : new Encryption[] {TestKeys.under(1), Encryption.NONE}) {
      assertRefused(
          ErrorCode.DAMAGED_FILE,
          () -> encryption.open(disk),
          "disk/keys.json",
          "put it back from a copy");
    }
    assertThat(disk.list()).containsExactly(Catalog.FILE);
  }

  @Test
  void survivesTheLossOfOneFileWithKeysAndWritesItAnew() {
    createCatalog(TestKeys.under(1));
    byte[] intact = disk.bytes(KEYS);
    for (String file : new String[] {KEYS, COPY}) {
      disk.delete(file);
      assertReadable(TestKeys.under(1));
      for (int at = 0; at < intact.length; at += 7) {
        byte[] damaged = intact.clone();
        damaged[at] ^= 1;
        disk.overwrite(file, damaged);
        assertReadable(TestKeys.under(1));
        assertThat(disk.bytes(file)).isEqualTo(intact);
      }
    }
    disk.overwrite(KEYS, Arrays.copyOf(intact, 10));
    disk.overwrite(COPY, Arrays.copyOf(intact, 10));
    assertRefused(ErrorCode.DAMAGED_FILE, () -> TestKeys.under(1).open(disk), "disk/keys.json");
  }

  @Test
  void changesTheKeyWhenItIsGivenBoth() {
    createCatalog(TestKeys.under(1));
    byte[] catalog = disk.bytes(Catalog.FILE);
    KeyRing before = TestKeys.under(1).open(disk);
    KeyRing after = TestKeys.under(2).insteadOf(TestKeys.key(1)).open(disk);
    assertThat(after.current().id()).as("for new files").isNotEqualTo(before.current().id());
    assertThat(disk.bytes(Catalog.FILE)).as("an old one").isEqualTo(catalog);
    assertReadable(TestKeys.under(2));
    assertRefused(
        ErrorCode.INVALID_CONFIGURATION, () -> TestKeys.under(1).open(disk), TestKeys.key(2).id());
  }

  @Test
  void changesTheKeyWhileTheDirectoryIsInUse() {
    createCatalog(TestKeys.under(1));
    KeyRing ring = TestKeys.under(1).open(disk);
    StorageDirectory files = ring.files();
    ring.rotate(TestKeys.key(2));
    assertThat(Catalog.inspect(files).entries()).isEmpty();
    files.create("f").close();
    KeyRing next = TestKeys.under(2).open(disk);
    assertThat(next.files().length("f")).isZero();
    assertThat(next.current().id()).isEqualTo(ring.current().id());
  }

  /** Whatever is on the disk then, the old key or the new one opens it, and both do in any case. */
  @Test
  void losesNoKeyWhereverThePowerFailsDuringAChange() {
    createCatalog(TestKeys.under(1));
    int before = disk.operations();
    TestKeys.under(2).insteadOf(TestKeys.key(1)).open(disk);
    int operations = disk.operations() - before;
    for (int crash = 0; crash <= operations; crash++) {
      FaultyDirectory victim = FaultyDirectory.create();
      TestKeys.under(1).open(victim);
      Catalog.open(TestKeys.under(1).open(victim).files());
      victim.crashAfter(victim.operations() + crash);
      try {
        TestKeys.under(2).insteadOf(TestKeys.key(1)).open(victim);
      } catch (Error e) {
        assertThat(e).as("crash %d", crash).hasMessageContaining("power");
      }
      for (Unsynced unsynced : Unsynced.values()) {
        FaultyDirectory left = victim.afterPowerFailure(unsynced, crash);
        StorageDirectory files = TestKeys.under(2).insteadOf(TestKeys.key(1)).open(left).files();
        assertThat(Catalog.inspect(files).entries()).isEmpty();
      }
    }
  }

  /** It overwrote the copy with the newer keys, before it was known whether it was of use. */
  @Test
  void keepsNewerKeysBesideAnOldFileThatWasPutBack() {
    createCatalog(TestKeys.under(1));
    byte[] old = disk.bytes(KEYS);
    KeyRing changed = TestKeys.under(2).insteadOf(TestKeys.key(1)).open(disk);
    changed.files().create("f").close();
    byte[] newest = disk.bytes(KEYS);
    disk.overwrite(KEYS, old);
    assertThat(TestKeys.under(2).open(disk).files().length("f")).isZero();
    assertThat(disk.bytes(KEYS)).isEqualTo(newest);
    // The newer keys are of no use to who has the former key only, and stay all the same.
    disk.overwrite(KEYS, old);
    assertReadable(TestKeys.under(1));
    String aside = "keys-" + changed.current().id() + ".json";
    assertThat(disk.bytes(aside)).isEqualTo(newest);
  }

  /** Keys of other nodes come before the last one, after which both files were named. */
  @Test
  void setsNoFileAsideInPlaceOfOneWithMoreKeys() {
    Encryption both = TestKeys.under(2).insteadOf(TestKeys.key(1));
    createCatalog(TestKeys.under(1));
    byte[] old = disk.bytes(KEYS);
    KeyRing changed = both.open(disk);
    byte[] fewer = disk.bytes(KEYS);
    KeyRing other = TestKeys.under(2).open(FaultyDirectory.create());
    changed.adopt(other.share());

    disk.overwrite(KEYS, old);
    assertReadable(TestKeys.under(1));
    disk.overwrite(KEYS, fewer);
    assertReadable(TestKeys.under(1));

    assertThat(both.open(disk).find(other.current().id())).isNotNull();
  }

  @Test
  void losesNoKeyThatWasSetAsideWhereverThePowerFailsWhileItIsTakenBack() {
    Encryption both = TestKeys.under(2).insteadOf(TestKeys.key(1));
    createCatalog(TestKeys.under(1));
    byte[] old = disk.bytes(KEYS);
    UUID newer = both.open(disk).current().id();
    disk.overwrite(KEYS, old);
    assertReadable(TestKeys.under(1));
    FaultyDirectory spared = disk.afterPowerFailure(Unsynced.KEPT, 0);
    both.open(spared);

    for (int crash = 1; crash < spared.operations(); crash++) {
      FaultyDirectory victim = disk.afterPowerFailure(Unsynced.KEPT, 0).crashAfter(crash);
      assertThatThrownBy(() -> both.open(victim)).isInstanceOf(PowerFailure.class);
      for (Unsynced unsynced : Unsynced.values()) {
        assertThat(both.open(victim.afterPowerFailure(unsynced, crash)).find(newer))
            .as("crash %d, %s", crash, unsynced)
            .isNotNull();
      }
    }
  }

  /** A directory that was under the new key already was put back under the former one. */
  @Test
  void staysUnderTheKeyThatItIsUnderUntilItIsToBeChanged() {
    Encryption later = TestKeys.under(2).insteadOf(TestKeys.key(1)).changedLater();
    for (int key = 1; key <= 2; key++) {
      FaultyDirectory directory = FaultyDirectory.create();
      UUID before = TestKeys.under(key).open(directory).current().id();
      assertThat(later.open(directory).current().id()).isEqualTo(before);
      assertThat(TestKeys.under(key).open(directory).current().id()).isEqualTo(before);
    }
  }

  @Test
  void writesNothingWhenItOnlyLooks() {
    createCatalog(TestKeys.under(1));
    disk.delete(COPY);
    int operations = disk.operations();
    KeyRing ring = TestKeys.under(1).inspect(disk);
    assertThat(Catalog.inspect(ring.files()).entries()).isEmpty();
    assertThat(disk.operations()).isEqualTo(operations);
  }

  private void createCatalog(Encryption encryption) {
    Catalog.open(encryption.open(disk).files());
  }

  private void assertReadable(Encryption encryption) {
    assertThat(Catalog.inspect(encryption.open(disk).files()).entries()).isEmpty();
  }

  private static void assertRefused(ErrorCode code, ThrowingCallable call, String... message) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(VicinalException.class, e -> assertThat(e.code()).isEqualTo(code))
        .hasMessageContainingAll(message);
  }
}
