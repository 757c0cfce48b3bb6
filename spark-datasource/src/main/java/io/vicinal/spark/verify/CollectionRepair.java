package io.vicinal.spark.verify;

import io.vicinal.client.RemoteCollection;
import io.vicinal.client.verify.ComparedColumns;
import io.vicinal.client.verify.RepairWriter;
import io.vicinal.core.key.KeyShards;
import io.vicinal.spark.connection.PinnedCollection;
import io.vicinal.spark.sync.StoredModel;
import io.vicinal.spark.write.row.RowCheck;
import java.io.IOException;
import java.io.Serializable;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import scala.Tuple2;

/** Writes the repairs of one task to a collection. A task can be repeated. */
record CollectionRepair(
    PinnedCollection collection, ComparedColumns columns, RowHasher source, StoredModel model)
    implements Serializable {
  private static final long serialVersionUID = 1L;

  /** Returns one element, the number of repaired records. */
  Iterator<Long> write(Iterator<Tuple2<String, Finding>> findings) throws IOException {
    RemoteCollection target = collection.openToRead();
    RepairWriter writer = writer(target);
    RowCheck reader = source.reader();
    while (findings.hasNext()) {
      Tuple2<String, Finding> each = findings.next();
      Finding finding = each._2();
      writer.add(
          Finding.id(target.schema(), each._1()),
          finding.source == null ? null : reader.record(finding.source._2()),
          finding.stored);
    }
    return List.of(writer.finish()).iterator();
  }

  /** Deletes the inserted records, unless they have another version by now. */
  void undoInserts(Iterator<Tuple2<String, Finding>> findings) {
    RemoteCollection target = collection.openToRead();
    RepairWriter writer = writer(target);
    findings.forEachRemaining(
        each ->
            writer.add(
                Finding.id(target.schema(), each._1()),
                null,
                Objects.requireNonNull(each._2().source)._1()));
    writer.finish();
  }

  private RepairWriter writer(RemoteCollection target) {
    return new RepairWriter(
        target,
        Optional.ofNullable(collection.uuid()),
        columns,
        (field, texts) -> model.embed(target.schema(), field, texts),
        KeyShards::ofId);
  }
}
