package io.vicinal.tools.verify;

import io.vicinal.api.Chunking;
import io.vicinal.api.DocumentKey;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.arrow.digest.DigestBatches;
import io.vicinal.arrow.digest.HashedBatch;
import io.vicinal.arrow.digest.RangeDigests;
import io.vicinal.arrow.digest.RecordHash;
import io.vicinal.client.BatchStream;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.client.ScanEndpoint;
import io.vicinal.client.verify.ComparedState;
import io.vicinal.client.verify.Difference;
import io.vicinal.client.verify.RepairGuard;
import io.vicinal.client.verify.RepairPlan;
import io.vicinal.client.verify.RepairVectors;
import io.vicinal.client.verify.RepairWriter;
import io.vicinal.client.verify.RequiredVectorCheck;
import io.vicinal.core.key.KeyShards;
import io.vicinal.protocol.DigestJson;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Compares a collection with files: first by the digests of key ranges, and then record by record
 * in the ranges that differ. The heap holds the differences, and the digests of one group of ranges
 * at a time. For one thread.
 */
public final class FileVerification {
  /** A digest takes about 250 bytes with its id, so a group fills a quarter of the heap. */
  private static final long GROUP_DIGESTS = Runtime.getRuntime().maxMemory() / 1024;

  private final RemoteCollection collection;
  private final FileSource source;
  private final RangeDigests stored = new RangeDigests();
  private final RangeDigests given = new RangeDigests();
  private final Map<RecordId, Repair> repairs = new HashMap<>();
  private final SortedMap<RecordId, Difference> differences = new TreeMap<>();
  private List<String> lackingFields = List.of();

  /** Both sides of a repairable key, as they were compared. */
  private record Repair(@Nullable RecordHash row, @Nullable RecordHash stored) {
    boolean hasRow(RecordHash other) {
      return row != null
          && row.attributes() == other.attributes()
          && row.vectors() == other.vectors();
    }
  }

  private FileVerification(RemoteCollection collection, FileSource source) {
    this.collection = collection;
    this.source = source;
  }

  /** Compares a state of a collection with files. */
  public static FileVerification run(
      RemoteDatabase database,
      RemoteCollection collection,
      ComparedState state,
      FileSource source) {
    FileVerification verification = new FileVerification(collection, source);
    DigestJson wanted = source.columns().ofStored();
    for (BitSet ranges : verification.compareRanges(state.plan(database, wanted))) {
      verification.compareRecords(ranges, state.plan(database, wanted.ofRecordsIn(ranges)));
    }
    return verification;
  }

  private List<BitSet> compareRanges(List<ScanEndpoint> endpoints) {
    endpoints.forEach(endpoint -> stored.merge(ComparedState.readRanges(collection, endpoint)));
    lackingFields = source.read(collection.allocator(), (batch, rows) -> given.add(batch));
    return given.differingGroups(stored, GROUP_DIGESTS);
  }

  private void readRecords(ScanEndpoint endpoint, Map<RecordId, RecordHash> records) {
    try (BatchStream batches = collection.openScan(endpoint)) {
      while (batches.loadNext()) {
        DigestBatches.readRecords(batches.root(), records::put);
      }
    }
  }

  private void compareRecords(BitSet ranges, List<ScanEndpoint> endpoints) {
    Map<RecordId, RecordHash> records = new HashMap<>();
    endpoints.forEach(endpoint -> readRecords(endpoint, records));
    Map<RecordId, List<RecordHash>> rows = new HashMap<>();
    readAgain((batch, values) -> {
      for (int row = 0; row < batch.rows(); row++) {
        if (ranges.get(batch.range(row))) {
          rows.computeIfAbsent(batch.id(row), id -> new ArrayList<>(1)).add(batch.hash(row));
        }
      }
    });
    records.keySet().forEach(id -> rows.putIfAbsent(id, List.of()));
    rows.forEach((id, hashes) -> compare(id, hashes, records.get(id)));
  }

  private void compare(RecordId id, List<RecordHash> rows, @Nullable RecordHash record) {
    Difference.between(rows, record, given.highestVersion())
        .ifPresent(kind -> {
          differences.put(id, kind);
          if (kind.isRepairable()) {
            repairs.put(id, new Repair(rows.isEmpty() ? null : rows.get(0), record));
          }
        });
  }

  /** Reads the files, and fails at their end unless they still had the rows of the first read. */
  private void readAgain(BiConsumer<HashedBatch, List<VectorRecord>> each) {
    RangeDigests now = new RangeDigests();
    source.read(collection.allocator(), each.andThen((batch, rows) -> now.add(batch)));
    if (!now.differingFrom(given).isEmpty()) {
      throw filesChanged();
    }
  }

  private VicinalException filesChanged() {
    return new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        ("Cannot verify '%s': the files changed while they were read. No record was deleted;"
                + " run the command again when the files are complete")
            .formatted(collection.name()));
  }

  /** The number of rows in the files. */
  public long rows() {
    return given.records();
  }

  /** The number of records in the collection. */
  public long records() {
    return stored.records();
  }

  /** The keys that differ. */
  public SortedMap<RecordId, Difference> differences() {
    return Collections.unmodifiableSortedMap(differences);
  }

  /** The number of differences of each kind that was found. */
  public Map<Difference, Long> counts() {
    Map<Difference, Long> counts = new EnumMap<>(Difference.class);
    differences.values().forEach(kind -> counts.merge(kind, 1L, Long::sum));
    return counts;
  }

  /** Repairs the differences, and returns the number of repaired records. */
  public long repair(RepairGuard guard, RepairVectors.Embedder embedder) {
    if (repairs.isEmpty()) {
      return 0;
    }
    guard.check(plan());
    if (RequiredVectorCheck.isNeeded(collection.schema(), source.columns())) {
      RequiredVectorCheck check = new RequiredVectorCheck(collection, source.columns());
      readRepairs((row, repair) -> check.add(row));
      check.finish();
    }
    RepairWriter writer =
        new RepairWriter(
            collection, collection.knownUuid(), source.columns(), embedder, KeyShards::ofId);
    if (Chunking.in(collection.schema()).isPresent()) {
      addDocuments(writer);
    } else {
      addRecords(writer);
    }
    return writer.finish().repaired();
  }

  /** Adds the chunks of each document together, or none if one of them cannot be repaired. */
  private void addDocuments(RepairWriter writer) {
    Map<RecordId, VectorRecord> rows = new HashMap<>();
    readRepairs((row, repair) -> rows.put(row.id(), row));
    differences.keySet().stream()
        .collect(Collectors.groupingBy(DocumentKey::first))
        .values()
        .stream()
        .filter(repairs.keySet()::containsAll)
        .flatMap(List::stream)
        .forEach(
            id -> writer.add(id, rows.get(id), Objects.requireNonNull(repairs.get(id)).stored()));
  }

  private void addRecords(RepairWriter writer) {
    readRepairs((row, repair) -> writer.add(row.id(), row, repair.stored()));
    repairs.forEach((id, repair) -> {
      if (repair.row() == null) {
        writer.add(id, null, repair.stored());
      }
    });
  }

  private RepairPlan plan() {
    boolean isVersioned =
        given.highestVersion().isPresent()
            && repairs.values().stream()
                .noneMatch(each -> RepairPlan.lacksVersion(each.row(), each.stored()));
    return new RepairPlan(
        collection.name(),
        collection.schema(),
        source.columns(),
        lackingFields,
        records(),
        counts(),
        isVersioned);
  }

  /** Reads the rows to write, and fails at the first that is not the one that was compared. */
  private void readRepairs(BiConsumer<VectorRecord, Repair> each) {
    readAgain((batch, rows) -> {
      for (int row = 0; row < batch.rows(); row++) {
        Repair repair = repairs.get(batch.id(row));
        if (repair == null) {
          continue;
        }
        if (!repair.hasRow(batch.hash(row))) {
          throw filesChanged();
        }
        each.accept(rows.get(row), repair);
      }
    });
  }
}
