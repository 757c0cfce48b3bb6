package io.vicinal.flink.cdc;

import io.vicinal.api.DocumentKey;
import io.vicinal.api.Mutation;
import io.vicinal.api.PrimaryKey;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.document.DocumentBatch.StoredChunks;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The stored text of a document whose key changes in an update that does not bring the text. */
record MovedText(RecordId from, RecordId to) {
  /** Copies the chunks to the new key. A replay that finds none leaves the earlier copy. */
  void copyIn(VectorCollection collection) {
    DocumentKey key = DocumentKey.of(collection.schema());
    ScanRequest scan = ScanRequest.ALL.where(key.around(List.of(key.chunk(from, 0))));
    List<VectorRecord> found = new ArrayList<>();
    StoredChunks.of(collection).scan(scan.returning(Projection.ALL), found::add);
    PrimaryKey ofChunks = collection.schema().key();
    SortedMap<Integer, VectorRecord> copies = new TreeMap<>();
    for (VectorRecord chunk : found) {
      if (key.document(chunk.id()).equals(from)) {
        List<Object> values = ofChunks.values(chunk.id());
        int number = ((Number) values.get(values.size() - 1)).intValue();
        Map<String, Object> attributes = new HashMap<>(chunk.attributes());
        ofChunks.names().forEach(attributes::remove);
        copies.put(
            number,
            new VectorRecord(
                key.chunk(to, number), chunk.vectors(), chunk.sparseVectors(), attributes));
      }
    }
    if (!copies.isEmpty()) {
      collection.write(List.of(Mutation.Replace.by(List.copyOf(copies.values()))));
    }
  }
}
