package io.vicinal.spark.verify;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.IdType;
import io.vicinal.api.RecordId;
import io.vicinal.arrow.digest.RecordHash;
import io.vicinal.client.verify.Difference;
import io.vicinal.client.verify.RepairPlan;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.spark.sql.catalyst.InternalRow;
import org.jspecify.annotations.Nullable;
import scala.Tuple2;

/** Describes one key that differs. It is no Java record, because Kryo cannot write records. */
final class Finding implements Serializable {
  private static final long serialVersionUID = 1L;

  final Difference kind;

  /** The digests of the target's record; null if it is missing. */
  final @Nullable RecordHash stored;

  /** The digests of the source's row and, for a repair, the row; null if there is none. */
  final @Nullable Tuple2<RecordHash, InternalRow> source;

  private Finding(
      Difference kind,
      @Nullable RecordHash stored,
      @Nullable Tuple2<RecordHash, InternalRow> source) {
    this.kind = kind;
    this.stored = stored;
    this.source = source;
  }

  /** Compares what both sides have under one key; see {@link Difference#between}. */
  static Optional<Finding> of(
      Iterable<Tuple2<RecordHash, InternalRow>> rows,
      Iterable<RecordHash> records,
      OptionalLong highestVersion) {
    List<RecordHash> hashes = new ArrayList<>();
    rows.forEach(row -> hashes.add(row._1()));
    return Difference.between(hashes, first(records), highestVersion)
        .map(kind -> new Finding(kind, first(records), first(rows)));
  }

  private static <T> @Nullable T first(Iterable<T> values) {
    Iterator<T> all = values.iterator();
    return all.hasNext() ? all.next() : null;
  }

  boolean lacksVersion() {
    return RepairPlan.lacksVersion(source == null ? null : source._1(), stored);
  }

  /** The id that a key stands for. */
  static RecordId id(CollectionSchema schema, String key) {
    return schema.idType() == IdType.INT64 ? RecordId.of(Long.parseLong(key)) : RecordId.of(key);
  }
}
