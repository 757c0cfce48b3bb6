package io.vicinal.core.engine.admission;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Printable;
import io.vicinal.api.VectorField;
import io.vicinal.api.internal.model.ReportedFields;
import io.vicinal.api.internal.rules.ColumnProperties;
import io.vicinal.api.internal.rules.SourceProperties;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.core.engine.write.ChangeColumn;
import io.vicinal.core.key.Keys;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns of the first write that brings the text of a lenient source and no vector, because no model
 * has run on its way. Such a write is valid. Thread safe.
 */
final class UnembeddedTexts {
  private static final Logger logger = LoggerFactory.getLogger(UnembeddedTexts.class);

  /** Owners with their fields. Some validators last for one batch, so the process remembers. */
  private static final ReportedFields REPORTED = new ReportedFields();

  private final String owner;

  /** Its warnings begin with the owner, as in {@code collection 'films'}. */
  UnembeddedTexts(String owner) {
    this.owner = owner;
  }

  /** Looks at a valid batch. */
  void check(VectorSchemaRoot batch, CollectionSchema schema) {
    for (VectorField field : schema.vectorFields()) {
      String text = SourceProperties.lenientColumn(schema, field.name()).orElse(null);
      if (text != null
          && batch.getVector(text) != null
          && !REPORTED.contains(owner, field.name())) {
        check(batch, text, field.name());
      }
    }
  }

  private void check(VectorSchemaRoot batch, String text, String vector) {
    ChangeColumn changes = ChangeColumn.of(batch);
    FieldVector texts = batch.getVector(text);
    FieldVector vectors = batch.getVector(vector);
    OptionalInt first =
        IntStream.range(0, batch.getRowCount())
            .filter(row -> changes.writes(row, text) && !texts.isNull(row))
            .filter(row -> !changes.writes(row, vector) || vectors.isNull(row))
            .filter(row -> !texts.getObject(row).toString().isBlank())
            .findFirst();
    if (first.isPresent() && REPORTED.add(owner, vector)) {
      logger.warn(
          "{}: record {} is the first that brings a '{}' and no '{}', so no search by vector finds"
              + " it by that text. Give the nodes the field's model, or have the writer embed"
              + " the text, and write such records again."
              + " If they need no vector, unset the property '{}'",
          owner,
          Printable.of(Keys.id(WriteBatches.ids(batch), first.getAsInt()).toString()),
          Printable.of(text),
          Printable.of(vector),
          Printable.of(ColumnProperties.source(vector)));
    }
  }
}
