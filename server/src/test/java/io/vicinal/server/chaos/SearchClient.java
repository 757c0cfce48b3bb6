package io.vicinal.server.chaos;

import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCategory;
import io.vicinal.api.Neighbor;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VicinalException;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * A client that searches and scans, each time on another node, and has logs made shorter. What it
 * finds may be a moment old, but has no record twice. For one thread.
 */
final class SearchClient {
  private static final int K = 10;

  private final List<? extends VectorCollection> collections;
  private final Random random;

  /** A client that finds the same collection in several places. */
  SearchClient(List<? extends VectorCollection> collections, Random random) {
    this.collections = collections;
    this.random = random;
  }

  void call() {
    VectorCollection collection = collections.get(random.nextInt(collections.size()));
    try {
      switch (random.nextInt(20)) {
        case 0 -> collection.flush();
        case 1, 2 -> scan(collection);
        default -> search(collection);
      }
    } catch (VicinalException e) {
      if (e.category() != ErrorCategory.UNAVAILABLE) {
        throw e;
      }
    }
  }

  private void search(VectorCollection collection) {
    DenseVector query = DenseVector.of(random.nextInt(1 << 20), 1);
    List<RecordId> found =
        collection.search(SearchRequest.nearest("v", query, K)).neighbors().stream()
            .map(Neighbor::record)
            .map(record -> record.id())
            .toList();
    requireEachOnce(found);
  }

  private static void scan(VectorCollection collection) {
    Set<RecordId> seen = new HashSet<>();
    try (RecordCursor cursor = collection.scan(ScanRequest.ALL)) {
      cursor.forEachRemaining(record -> {
        if (!seen.add(record.id())) {
          throw new AssertionError("a scan found record " + record.id() + " twice");
        }
      });
    }
  }

  private static void requireEachOnce(List<RecordId> found) {
    if (new HashSet<>(found).size() < found.size()) {
      throw new AssertionError("a search found a record twice: " + found);
    }
  }
}
