package io.vicinal.spark.merge;

import io.vicinal.spark.interop.Seqs;
import io.vicinal.spark.read.RecordLookup;
import java.io.Serializable;
import java.util.List;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import scala.collection.immutable.Seq;

/**
 * What the logical and the physical plan of a {@link KeyLookup} share.
 *
 * @param keys for each column of the primary key, its equality with a value of the rows, the column
 *     on the left
 * @param found the columns of the record, and then its number
 * @param numbersByKey whether the rows of one record must meet in one task and get one number, by
 *     which Spark finds a record that a MERGE would change twice
 */
record LookupParts(
    Seq<Expression> keys, Seq<Attribute> found, RecordLookup records, boolean numbersByKey)
    implements Serializable {
  private static final long serialVersionUID = 1L;

  List<Expression> keysOfRecords() {
    return Seqs.toList(keys).stream().map(equal -> equal.children().head()).toList();
  }

  List<Expression> keysOfRows() {
    return Seqs.toList(keys).stream().map(equal -> equal.children().last()).toList();
  }

  /** Without the number. */
  Seq<Attribute> columns() {
    return Seqs.of(Seqs.toList(found).subList(0, found.size() - 1));
  }

  @Override
  public String toString() {
    return records + ", keys: " + Seqs.toList(keys);
  }
}
