package io.vicinal.core.check;

import io.vicinal.api.VicinalException;
import io.vicinal.core.catalog.Catalog;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.catalog.CollectionHome;
import io.vicinal.core.engine.KnownSchemas;
import io.vicinal.core.engine.write.EntryBatchFormat;
import io.vicinal.core.io.DamageRemedy;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.log.LogInspection;
import io.vicinal.core.log.LogPosition;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Function;
import org.apache.arrow.memory.BufferAllocator;

/** Checks the data directory of an embedded database. For one thread. */
public final class EmbeddedCheck {
  private static final String REMEDY = DamageRemedy.ONLY_COPY;

  private static final String CATALOG_REMEDY = "put it back from a copy";

  private final Examination examination;
  private final StorageDirectory directory;
  private final BufferAllocator allocator;

  private EmbeddedCheck(
      Examination examination, StorageDirectory directory, BufferAllocator allocator) {
    this.examination = examination;
    this.directory = directory;
    this.allocator = allocator;
  }

  /**
   * Reads everything in a directory.
   *
   * @param directory open for reading, and locked
   * @throws VicinalException {@link io.vicinal.api.ErrorCode#STORAGE_FAILURE} when a directory
   *     cannot be listed
   */
  public static void run(
      Examination examination, StorageDirectory directory, BufferAllocator allocator) {
    EmbeddedCheck check = new EmbeddedCheck(examination, directory, allocator);
    Optional<Catalog> catalog = catalog(examination, directory);
    catalog.ifPresent(found -> {
      examination.verify(directory.location(), CATALOG_REMEDY, found::requireNewest);
      found.entries().forEach(check::checkCollection);
    });
  }

  /** The catalog of a data directory of either kind, with notes about what it does not name. */
  public static Optional<Catalog> catalog(Examination examination, StorageDirectory directory) {
    String path = directory.location() + "/" + Catalog.FILE;
    examination.count(directory, Catalog.FILE);
    Optional<Catalog> catalog =
        examination.read(
            path,
            CATALOG_REMEDY + "; without it nothing says what the collections are",
            () -> Catalog.inspect(directory));
    List<String> named =
        catalog.stream()
            .flatMap(found -> found.entries().stream())
            .map(CatalogEntry::directory)
            .toList();
    for (String name : directory.subdirectories()) {
      if (name.startsWith(Catalog.DIRECTORY_PREFIX) && !named.contains(name)) {
        examination.note(
            directory.location() + "/" + name,
            catalog.isEmpty() ? "was not checked" : "the catalog does not name it",
            catalog.isEmpty()
                ? "mend the catalog first"
                : "the next opening deletes it, if the catalog is the newest");
      }
    }
    noteUnfinished(examination, directory);
    return catalog;
  }

  /** Notes about files of a data directory that a crash left. */
  public static void noteUnfinished(Examination examination, StorageDirectory directory) {
    for (String name : directory.list()) {
      if (name.endsWith(StorageDirectory.TEMPORARY_SUFFIX)) {
        examination.note(
            directory.location() + "/" + name,
            "a write that was not finished left it",
            "the next opening deletes it");
      }
    }
  }

  private void checkCollection(CatalogEntry entry) {
    FindingCounts before = examination.findings();
    String name = entry.spec().name();
    Optional<StorageDirectory> data = open(entry, CollectionHome::data);
    Optional<StorageDirectory> log = open(entry, CollectionHome::log);
    Optional<EngineCheck> engine =
        data.map(files ->
            new EngineCheck(
                examination, name, OptionalInt.empty(), files, entry.schemas(), allocator));
    Optional<LogPosition> position = engine.flatMap(EngineCheck::run);
    FindingCounts beforeLog = examination.findings();
    log.ifPresent(files -> checkLog(entry, files, position));
    engine.ifPresent(check -> check.noteOrphans(beforeLog));
    examination.checked(
        engine
            .map(check -> check.part(before))
            .orElseGet(() -> unread(entry, examination.since(before))));
  }

  private static CheckedPart unread(CatalogEntry entry, FindingCounts findings) {
    return new CheckedPart(
        entry.spec().name(),
        OptionalInt.empty(),
        OptionalLong.empty(),
        true,
        RowCounts.NONE,
        findings);
  }

  private Optional<StorageDirectory> open(
      CatalogEntry entry, Function<CollectionHome, StorageDirectory> part) {
    return examination.read(
        directory.location() + "/" + entry.directory(),
        REMEDY,
        () -> part.apply(new CollectionHome(directory.subdirectory(entry.directory()))));
  }

  private void checkLog(
      CatalogEntry entry, StorageDirectory files, Optional<LogPosition> position) {
    KnownSchemas schemas = new KnownSchemas(entry.schemas());
    // Without a manifest nobody knows what the log must have.
    long durable = position.map(LogPosition::sequenceNumber).orElse(Long.MAX_VALUE - 1);
    examination
        .read(
            files.location(),
            REMEDY,
            () ->
                LogInspection.of(
                    files,
                    entry.uuid(),
                    durable,
                    (sequence, type, payload) -> {
                      // Others are never replayed, and may be from before attributes were added.
                      if (sequence > durable) {
                        decode(files, sequence, payload, schemas);
                      }
                    }))
        .ifPresent(log -> report(files, log));
  }

  private void decode(
      StorageDirectory files, long sequence, ByteBuffer payload, KnownSchemas schemas) {
    String record = "record " + sequence + " in " + files.location();
    EntryBatchFormat.decode(payload, schemas, allocator, record).changes().close();
  }

  private void report(StorageDirectory files, LogInspection log) {
    log.files().forEach(file -> examination.count(files, file));
    log.faults().forEach(fault -> examination.failed(files.location(), fault, REMEDY));
    if (log.files().isEmpty()) {
      examination.problem(files.location(), "has no file, and every log has one", REMEDY);
    }
    if (log.tornBytes() > 0) {
      examination.note(
          files.location() + "/" + log.files().get(log.files().size() - 1),
          "ends with "
              + log.tornBytes()
              + " bytes that are no record: a torn write, or damage to the last records",
          "the next opening cuts them off");
    }
  }
}
