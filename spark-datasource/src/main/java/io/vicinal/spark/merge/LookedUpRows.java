package io.vicinal.spark.merge;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.api.filter.FilterText;
import io.vicinal.spark.interop.Conjunctions;
import io.vicinal.spark.interop.Seqs;
import io.vicinal.spark.neighbors.Projections;
import io.vicinal.spark.neighbors.QuerySide;
import io.vicinal.spark.read.FilterTemplate;
import io.vicinal.spark.read.Filters;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.expressions.JoinedRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeProjection;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import org.apache.spark.sql.execution.metric.SQLMetric;
import org.jspecify.annotations.Nullable;
import scala.collection.immutable.Seq;

/** The rows of one task of a {@link KeyLookup}, whose keys it asks for in batches. */
final class LookedUpRows implements Iterator<InternalRow> {
  private static final int BATCH_ROWS = 2048;

  /** Of the rows that wait for their records. */
  private static final long BATCH_BYTES = 16L << 20;

  /** Characters of the keys of a batch. One key that is longer is no record's. */
  private static final int BATCH_FILTER_LENGTH = FilterParser.MAX_LENGTH / 4;

  private final Iterator<InternalRow> source;
  private final LookupParts parts;
  private final SQLMetric read;
  private final FilterTemplate template;
  private final UnsafeProjection ofRow;
  private final UnsafeProjection keyOfRow;
  private final UnsafeProjection ofRecord;
  private final UnsafeProjection keyOfRecord;
  private final UnsafeProjection joined;
  private final InternalRow noRecord;

  private final ArrayDeque<UnsafeRow> waiting = new ArrayDeque<>();
  private final Map<UnsafeRow, UnsafeRow> records = new HashMap<>();

  private @Nullable UnsafeRow lastKey;
  private long number;

  LookedUpRows(
      Iterator<InternalRow> source, Seq<Attribute> columns, LookupParts parts, SQLMetric read) {
    this.source = source;
    this.parts = parts;
    this.read = read;
    this.template =
        new FilterTemplate(
            Conjunctions.join(Seqs.toList(parts.keys())),
            new QuerySide(columns),
            parts.records().collection().openToRead().schema());
    this.ofRow = Projections.toBinary(columns);
    this.keyOfRow = Projections.of(parts.keysOfRows(), columns);
    this.ofRecord = Projections.toBinary(parts.columns());
    this.keyOfRecord = Projections.of(parts.keysOfRecords(), parts.columns());
    this.joined =
        Projections.toBinary(Seqs.concat(Seqs.toList(columns), Seqs.toList(parts.found())));
    this.noRecord = new GenericInternalRow(parts.found().size());
    template
        .obstacle()
        .ifPresent(key -> {
          throw new VicinalException(
              ErrorCode.CONDITION_FAILED,
              "Cannot look up %s in %s, which was replaced meanwhile; run the statement again"
                  .formatted(Printable.of(key.sql()), parts.records()));
        });
  }

  @Override
  public boolean hasNext() {
    return !waiting.isEmpty() || source.hasNext();
  }

  @Override
  public InternalRow next() {
    if (waiting.isEmpty()) {
      lookUpBatch();
    }
    UnsafeRow row = waiting.remove();
    UnsafeRow key = keyOfRow.apply(row);
    UnsafeRow record = records.get(key);
    if (record == null) {
      return joined.apply(new JoinedRow(row, noRecord));
    }
    if (!key.equals(lastKey)) {
      lastKey = key.copy();
      number++;
    }
    InternalRow numbered = new JoinedRow(record, new GenericInternalRow(new Object[] {number}));
    return joined.apply(new JoinedRow(row, numbered));
  }

  private void lookUpBatch() {
    Set<Filter> filters = new LinkedHashSet<>();
    long bytes = 0;
    int length = 0;
    while (waiting.size() < BATCH_ROWS
        && bytes < BATCH_BYTES
        && length < BATCH_FILTER_LENGTH
        && source.hasNext()) {
      UnsafeRow row = ofRow.apply(source.next()).copy();
      waiting.add(row);
      bytes += row.getSizeInBytes();
      // No record has a key that a filter cannot say, such as a text that is not UTF-8.
      Filter filter = template.fill(row).orElse(Filters.NONE);
      int characters = FilterText.toSql(filter).length();
      if (!filter.equals(Filters.NONE) && characters < BATCH_FILTER_LENGTH && filters.add(filter)) {
        length += characters;
      }
    }
    records.clear();
    if (!filters.isEmpty()) {
      parts
          .records()
          .read(
              List.copyOf(filters),
              record ->
                  records.put(keyOfRecord.apply(record).copy(), ofRecord.apply(record).copy()));
      read.add(records.size());
    }
  }
}
