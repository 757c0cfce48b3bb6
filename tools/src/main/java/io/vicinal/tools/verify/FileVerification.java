package io.vicinal.tools.verify;

import io.vicinal.api.RecordId;
import io.vicinal.arrow.digest.DigestBatches;
import io.vicinal.arrow.digest.RangeDigests;
import io.vicinal.arrow.digest.RecordHash;
import io.vicinal.client.BatchStream;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.client.ScanEndpoint;
import io.vicinal.client.verify.ComparedState;
import io.vicinal.client.verify.Difference;
import io.vicinal.client.verify.RepairGuard;
import io.vicinal.client.verify.RepairVectors;
import io.vicinal.client.verify.RepairWriter;
import io.vicinal.core.key.KeyShards;
import io.vicinal.protocol.DigestDocument;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Compares a collection with files: first by the digests of key ranges, and then record by record
 * in the ranges that differ. The digests of those records are held on the heap. For one thread.
 */
public final class FileVerification {
  private final RemoteCollection collection;
  private final FileSource source;
  private final RangeDigests stored = new RangeDigests();
  private final RangeDigests given = new RangeDigests();
  private final Map<RecordId, RecordHash> records = new HashMap<>();
  private final SortedMap<RecordId, Difference> differences = new TreeMap<>();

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
    DigestDocument wanted = source.columns().ofStored();
    BitSet ranges = verification.compareRanges(state.plan(database, wanted));
    if (!ranges.isEmpty()) {
      state.plan(database, wanted.ofRecordsIn(ranges)).forEach(verification::readRecords);
      verification.compareRecords(ranges);
    }
    return verification;
  }

  private BitSet compareRanges(List<ScanEndpoint> endpoints) {
    endpoints.forEach(endpoint -> stored.merge(ComparedState.readRanges(collection, endpoint)));
    source.hash(collection.allocator(), given::add);
    return given.differingFrom(stored);
  }

  private void readRecords(ScanEndpoint endpoint) {
    try (BatchStream batches = collection.openScan(endpoint)) {
      while (batches.loadNext()) {
        DigestBatches.readRecords(batches.root(), records::put);
      }
    }
  }

  private void compareRecords(BitSet ranges) {
    Map<RecordId, List<RecordHash>> rows = new HashMap<>();
    source.hash(
        collection.allocator(),
        batch -> {
          for (int row = 0; row < batch.rows(); row++) {
            if (ranges.get(batch.range(row))) {
              rows.computeIfAbsent(batch.id(row), id -> new ArrayList<>(1)).add(batch.hash(row));
            }
          }
        });
    records.keySet().forEach(id -> rows.putIfAbsent(id, List.of()));
    rows.forEach(
        (id, hashes) ->
            Difference.between(hashes, records.get(id), given.highestVersion())
                .ifPresent(kind -> differences.put(id, kind)));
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
    if (differences.values().stream().noneMatch(Difference::isRepairable)) {
      return 0;
    }
    guard.check(collection.name(), collection.schema(), source.columns(), records(), counts());
    RepairWriter writer =
        new RepairWriter(
            collection, collection.knownUuid(), source.columns(), embedder, KeyShards::ofId);
    source.read(
        row -> {
          Difference kind = differences.get(row.id());
          if (kind != null && kind.isRepairable()) {
            writer.add(row.id(), row, records.get(row.id()));
          }
        });
    differences.forEach(
        (id, kind) -> {
          if (kind == Difference.EXTRA) {
            writer.add(id, null, records.get(id));
          }
        });
    return writer.finish();
  }
}
