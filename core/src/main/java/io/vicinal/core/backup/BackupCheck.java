package io.vicinal.core.backup;

import io.vicinal.api.SnapshotAddress;
import io.vicinal.core.catalog.DataDirectory;
import io.vicinal.core.check.CheckedPart;
import io.vicinal.core.check.Examination;
import io.vicinal.core.check.FindingCounts;
import io.vicinal.core.check.RowCounts;
import io.vicinal.core.io.StorageDirectory;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/** Checks a directory of backups. For one thread. */
public final class BackupCheck {
  private static final String REMEDY =
      "make and verify another backup before you delete this one, whose other files may be sound";

  private final Examination examination;
  private final DirectoryRepository repository;
  private final FileCopy reader = new FileCopy(new Progress(), () -> {});

  private BackupCheck(Examination examination, DirectoryRepository repository) {
    this.examination = examination;
    this.repository = repository;
  }

  /**
   * Reads every file of every backup.
   *
   * @param directory open for reading, and locked
   */
  public static void run(Examination examination, StorageDirectory directory) {
    String file = DataDirectory.BACKUPS_FILE;
    examination.count(directory, file);
    examination
        .read(
            directory.location() + "/" + file,
            "copy it from another directory of backups: it is the same in all",
            () -> DirectoryRepository.inspect(directory))
        .ifPresent(repository -> new BackupCheck(examination, repository).checkAll(directory));
  }

  private void checkAll(StorageDirectory directory) {
    for (String name : ClusterShelf.names(repository)) {
      String file = ClusterShelf.file(name);
      examination.count(directory, file);
      examination.verify(
          directory.location() + "/" + file, REMEDY, () -> ClusterShelf.read(name, repository));
    }
    repository.addresses().forEach(this::check);
  }

  private void check(SnapshotAddress address) {
    FindingCounts before = examination.findings();
    StorageDirectory home = repository.home(address);
    examination.count(home, Backup.FILE);
    Optional<Backup> backup =
        examination.read(
            home.location() + "/" + Backup.FILE, REMEDY, () -> repository.read(address).orThrow());
    backup.ifPresent(found -> found.files().forEach(file -> check(file, home)));
    long records = backup.map(found -> found.snapshot().records()).orElse(0L);
    examination.checked(
        new CheckedPart(
            address.toString(),
            OptionalInt.empty(),
            OptionalLong.empty(),
            true,
            new RowCounts(records, records, 0),
            examination.since(before)));
  }

  private void check(BackupFile file, StorageDirectory home) {
    String path = home.location() + "/" + file.path();
    if (examination.verify(path, REMEDY, () -> reader.verify(file.home(home), file))) {
      examination.countFile(file.length());
    }
  }
}
