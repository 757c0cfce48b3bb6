package io.vicinal.core.engine.admission;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.model.ReportedFields;
import io.vicinal.api.internal.rules.PlaceholderProperty;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.core.engine.write.ChangeColumn;
import io.vicinal.core.key.Keys;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.apache.arrow.vector.BaseVariableWidthVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.complex.ListVector;
import org.apache.arrow.vector.complex.StructVector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds a placeholder that change data capture has sent for an unchanged value, whichever writer
 * has passed it on. A collection that names a {@linkplain PlaceholderProperty placeholder} refuses
 * it. Any other collection stores Debezium's as a value, and warns once for each column. Thread
 * safe.
 */
final class PlaceholderValidator {
  private static final Logger logger = LoggerFactory.getLogger(PlaceholderValidator.class);

  /** Some validators last for one batch, so the process remembers. */
  private static final ReportedFields REPORTED = new ReportedFields();

  private final String owner;
  private final boolean refuses;
  private final String text;
  private final byte[] plain;

  /** The placeholder as a string of JSON. */
  private final byte[] quoted;

  /** Its warnings begin with the owner, as in {@code collection 'films'}. */
  PlaceholderValidator(CollectionSchema schema, String owner) {
    this.owner = owner;
    this.refuses = PlaceholderProperty.in(schema).isPresent();
    this.text = PlaceholderProperty.in(schema).orElse(PlaceholderProperty.DEBEZIUM);
    this.plain = text.getBytes(StandardCharsets.UTF_8);
    this.quoted = ('"' + text + '"').getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Checks an attribute of a batch whose offsets are valid.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_RECORD}
   */
  void check(VectorSchemaRoot batch, Attribute attribute) {
    FieldVector column = batch.getVector(attribute.name());
    byte[] bytes = attribute.type() == ScalarType.JSON ? quoted : plain;
    if (!holds(bytes, column, 0, batch.getRowCount())) {
      return;
    }
    ChangeColumn changes = ChangeColumn.of(batch);
    for (int row = 0; row < batch.getRowCount(); row++) {
      if (changes.writes(row, attribute.name())
          && !column.isNull(row)
          && holds(bytes, column, row, row + 1)) {
        report(Keys.id(WriteBatches.ids(batch), row), attribute.name());
        return;
      }
    }
  }

  /** Whether a text or bytes within the rows {@code from} to {@code to − 1} is the placeholder. */
  private static boolean holds(byte[] bytes, FieldVector column, int from, int to) {
    if (from == to) {
      return false;
    }
    if (column instanceof BaseVariableWidthVector values) {
      for (int row = from; row < to; row++) {
        if (values.getValueLength(row) == bytes.length && Arrays.equals(values.get(row), bytes)) {
          return true;
        }
      }
      return false;
    }
    if (column instanceof ListVector lists) {
      return holds(
          bytes,
          lists.getDataVector(),
          lists.getElementStartIndex(from),
          lists.getElementEndIndex(to - 1));
    }
    return column instanceof StructVector
        && column.getChildrenFromFields().stream().anyMatch(child -> holds(bytes, child, from, to));
  }

  private void report(RecordId id, String column) {
    if (refuses) {
      throw PlaceholderProperty.refusal(text, id, column);
    }
    if (REPORTED.add(owner, column)) {
      logger.warn(
          "{}: {}, and is stored with it. Give the source table REPLICA IDENTITY FULL, and update"
              + " each such row again. To refuse such records, set the collection's property '{}'"
              + " to that text",
          owner,
          Printable.of(PlaceholderProperty.finding(text, id, column)),
          PlaceholderProperty.NAME);
    }
  }
}
