package io.vicinal.flink;

import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.Printable;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.ChunkingProperties;
import io.vicinal.formats.mapping.UnavailableValue;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the values that a change lacks: refuses Debezium's placeholder and rows without a column
 * for the text, and warns of a missing version. For the task's thread.
 *
 * <p>A decoder of messages makes a patch of an update with a placeholder. A row cannot become one,
 * since the query may have retracted its record before, or computed other columns from the
 * placeholder.
 */
final class LackingValues {
  private static final Logger LOG = LoggerFactory.getLogger(LackingValues.class);

  private final CollectionSchema schema;
  private final UnavailableValue placeholder;
  private final Optional<String> chunkedText;
  private long unversioned;
  private long mentions;

  LackingValues(CollectionSchema schema, UnavailableValue placeholder) {
    this.schema = schema;
    this.placeholder = placeholder;
    this.chunkedText =
        Optional.ofNullable(schema.layout().properties().get(ChunkingProperties.TEXT));
  }

  /** Without a nullable vector, such rows can only remove documents. */
  static void refuseOrWarnOfTextlessRows(CollectionSchema schema, Chunking chunking) {
    String problem =
        Printable.of(
            ("The rows have no column '%s', so each would remove the text of its document; expected"
                    + " the text under that name, or patches of the other columns")
                .formatted(chunking.text()));
    if (!schema.vectorField(chunking.vector()).nullable()) {
      throw new VicinalException(ErrorCode.INVALID_CONFIGURATION, problem);
    }
    LOG.warn("{}", problem);
  }

  /**
   * Checks a change of records or of documents.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_RECORD}
   */
  void check(Mutation change) {
    if (change instanceof Mutation.Upsert upsert) {
      requireAvailable(upsert.record());
      warnIfUnversioned(upsert.record());
    } else if (change instanceof Mutation.Partial patch) {
      requireAvailable(patch.changes());
    } else if (change instanceof Mutation.Replace document) {
      document.chunks().forEach(this::requireAvailable);
      document.chunks().stream().findFirst().ifPresent(this::warnIfUnversioned);
    }
  }

  private void requireAvailable(VectorRecord record) {
    record.attributes().forEach((column, value) -> requireAvailable(record, column, value));
  }

  /** Only for the text of a document is a placeholder at its start or end proof enough. */
  private void requireAvailable(VectorRecord record, String column, Object value) {
    boolean isChunked = chunkedText.filter(column::equals).isPresent();
    boolean isPart = placeholder.isPartOf(value);
    if (isPart && (isChunked || placeholder.isValueIn(value))) {
      throw refusal(record, column);
    }
    if ((isPart || (isChunked && value instanceof String text && text.contains(placeholder.text())))
        && Long.bitCount(++mentions) == 1) {
      LOG.warn(
          "Record {} has Debezium's placeholder within '{}' ({} so far). If a query has joined that"
              + " text from columns, their table needs REPLICA IDENTITY FULL",
          Printable.of(record.id().toString()),
          Printable.of(column),
          mentions);
    }
  }

  private VicinalException refusal(VectorRecord record, String column) {
    return new VicinalException(
        ErrorCode.INVALID_RECORD,
        ("Cannot write record %s: '%s' has Debezium's placeholder '%s' in place of an unchanged"
                + " value. Give the source table REPLICA IDENTITY FULL, and update the row again;"
                + " the option 'sink.invalid-records' sets such rows aside. If the value is real,"
                + " set 'sink.unavailable-value' to another text")
            .formatted(record.id(), column, placeholder.text()));
  }

  private void warnIfUnversioned(VectorRecord record) {
    Optional<String> column =
        schema
            .versionField()
            .filter(name -> !schema.key().names().contains(name))
            .filter(name -> !record.attributes().containsKey(name));
    if (column.isPresent() && Long.bitCount(++unversioned) == 1) {
      LOG.warn(
          "Record {} has no value in the version column '{}', so it replaces no record that has a"
              + " version ({} so far in this subtask). Give every row a version in that column,"
              + " and then send the updates that had no effect again",
          Printable.of(record.id().toString()),
          Printable.of(column.get()),
          unversioned);
    }
  }
}
