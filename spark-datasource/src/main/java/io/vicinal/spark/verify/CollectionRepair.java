package io.vicinal.spark.verify;

import io.vicinal.api.RecordId;
import io.vicinal.api.VectorRecord;
import io.vicinal.arrow.digest.RecordHash;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.verify.ComparedColumns;
import io.vicinal.client.verify.RepairWriter;
import io.vicinal.client.verify.RequiredVectorCheck;
import io.vicinal.core.key.KeyShards;
import io.vicinal.spark.connection.PinnedCollection;
import io.vicinal.spark.sync.StoredModel;
import io.vicinal.spark.write.row.RowCheck;
import java.io.IOException;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.InternalRow;
import scala.Tuple2;

/** Writes the repairs of one task to a collection. A task can be repeated. */
record CollectionRepair(
    PinnedCollection collection, ComparedColumns columns, RowHasher source, StoredModel model)
    implements Serializable {
  private static final long serialVersionUID = 1L;
  private static final int GROUP_FINDINGS = 4096;

  /** Holds the outcome for a group of findings. It is no Java record, which Kryo cannot write. */
  static final class Written implements Serializable {
    private static final long serialVersionUID = 1L;

    final long repaired;

    /** The digests of the rows that the task itself inserted, by key. */
    final ArrayList<Tuple2<String, RecordHash>> inserted = new ArrayList<>();

    Written(long repaired) {
      this.repaired = repaired;
    }
  }

  /** Applies the {@link RequiredVectorCheck}. */
  void checkVectors(Iterator<Finding> findings) {
    RequiredVectorCheck check = new RequiredVectorCheck(collection.openToRead(), columns);
    RowCheck reader = source.reader();
    findings.forEachRemaining(finding -> {
      if (finding.source != null) {
        check.add(record(reader, finding.source._2()));
      }
    });
    check.finish();
  }

  /** Writes a group of findings for each element that is read of the result. */
  Iterator<Written> write(Iterator<Iterable<Tuple2<String, Finding>>> units) {
    return Stream.iterate(units, Iterator::hasNext, same -> same).map(this::writeGroup).iterator();
  }

  private Written writeGroup(Iterator<Iterable<Tuple2<String, Finding>>> units) {
    RemoteCollection target = collection.openToRead();
    RepairWriter writer = writer(target);
    RowCheck reader = source.reader();
    Map<RecordId, RecordHash> rows = new HashMap<>();
    List<Tuple2<String, Finding>> group = new ArrayList<>();
    while (group.size() < GROUP_FINDINGS && units.hasNext()) {
      units.next().forEach(group::add);
    }
    for (Tuple2<String, Finding> each : group) {
      RecordId id = Finding.id(target.schema(), each._1());
      Finding finding = each._2();
      if (finding.source == null) {
        writer.add(id, null, finding.stored);
      } else {
        rows.put(id, finding.source._1());
        writer.add(id, record(reader, finding.source._2()), finding.stored);
      }
    }
    RepairWriter.Result result = writer.finish();
    Written written = new Written(result.repaired());
    result
        .inserted()
        .forEach(id -> written.inserted.add(new Tuple2<>(id.toString(), rows.get(id))));
    return written;
  }

  private static VectorRecord record(RowCheck reader, InternalRow row) {
    try {
      return reader.record(row);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Deletes the inserted records that still have their version, and returns their number. */
  Iterator<Long> undoInserts(Iterator<Tuple2<String, RecordHash>> inserted) {
    RemoteCollection target = collection.openToRead();
    RepairWriter writer = writer(target);
    inserted.forEachRemaining(
        each -> writer.add(Finding.id(target.schema(), each._1()), null, each._2()));
    return List.of(writer.finish().deleted()).iterator();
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
