package io.vicinal.flink.cdc;

import io.vicinal.api.Chunking;
import io.vicinal.api.DocumentKey;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.document.DocumentBatch.StoredChunks;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.runtime.execution.SuppressRestartsException;

/**
 * An update that changes the key of a document, and does not bring its text. The sink does not copy
 * the stored text to the new key: in a replay, the former key may have another document's by then.
 */
record MovedText(RecordId from, RecordId to) {
  /** Whether the former key has a text, which the update would remove. */
  boolean isStoredIn(VectorCollection collection) {
    DocumentKey key = DocumentKey.of(collection.schema());
    String text = Chunking.in(collection.schema()).orElseThrow().text();
    ScanRequest scan = ScanRequest.ALL.where(key.around(List.of(key.chunk(from, 0))));
    List<VectorRecord> found = new ArrayList<>();
    StoredChunks.of(collection).scan(scan.returning(Projection.of(text)), found::add);
    return found.stream().anyMatch(chunk -> chunk.attributes().containsKey(text));
  }

  SuppressRestartsException stop() {
    String message =
        ("Cannot move document %s to the key %s: the update has no text, as after a lenient rename"
                + " of that column, and would remove the stored one. Start without state into a"
                + " new, empty collection that chunks the column under its present name, with"
                + " 'schema.change.behavior' set to 'evolve'")
            .formatted(from, to);
    return new SuppressRestartsException(
        new VicinalException(ErrorCode.INVALID_CONFIGURATION, Printable.of(message)));
  }
}
