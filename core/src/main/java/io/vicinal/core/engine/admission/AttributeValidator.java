package io.vicinal.core.engine.admission;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.LogicalType;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VicinalException;
import io.vicinal.arrow.ArrowSchemas;
import io.vicinal.arrow.ColumnValues;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.core.engine.write.ChangeColumn;
import io.vicinal.core.key.Keys;
import java.time.temporal.ChronoField;
import java.util.IdentityHashMap;
import java.util.List;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.TimeMicroVector;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.complex.ListVector;
import org.apache.arrow.vector.complex.StructVector;
import org.jspecify.annotations.Nullable;

/**
 * Refuses the values of an attribute that Arrow can hold and a record cannot.
 *
 * <p>The rules are those of {@link Attribute#check}. This class adds what only a column can get
 * wrong, such as text that is not UTF-8, and saves time: for most columns a pass over the bits that
 * say what is null and over the bytes of the text shows that every value fits, and only others are
 * gone through by value. For one batch and one thread.
 */
final class AttributeValidator {
  private final Attribute attribute;
  private final FieldVector column;

  /** Of the text columns, at any depth, that are not all ASCII. */
  private final IdentityHashMap<FieldVector, Utf8Validator> texts = new IdentityHashMap<>();

  private AttributeValidator(Attribute attribute, FieldVector column) {
    this.attribute = attribute;
    this.column = column;
    findTexts(column);
  }

  /**
   * Checks the rows that write the attribute, of a batch whose columns and ids were checked.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_RECORD}, naming record and attribute
   */
  static void check(VectorSchemaRoot batch, Attribute attribute) {
    FieldVector column = batch.getVector(attribute.name());
    AttributeValidator validator = new AttributeValidator(attribute, column);
    boolean byValue = mayBreakRule(attribute.type(), attribute.nullable(), column);
    if (!byValue && validator.texts.isEmpty()) {
      return;
    }
    ChangeColumn changes = ChangeColumn.of(batch);
    FieldVector ids = WriteBatches.ids(batch);
    for (int row = 0; row < batch.getRowCount(); row++) {
      // A merge stores the columns of the key without naming them.
      if (changes.writes(row, attribute.name())
          || (changes.isMerge(row) && !attribute.nullable())) {
        validator.checkEncoding(ids, row);
        if (byValue) {
          validator.checkValue(Keys.id(ids, row), row);
        }
      }
    }
  }

  private void findTexts(FieldVector values) {
    if (values instanceof VarCharVector text && !Utf8Validator.isAscii(text)) {
      texts.put(values, new Utf8Validator(text));
    }
    values.getChildrenFromFields().forEach(this::findTexts);
  }

  /** False if nothing in a column can be refused, whatever the values are. */
  private static boolean mayBreakRule(AttributeType type, boolean nullable, FieldVector values) {
    if (!nullable && values.getNullCount() > 0) {
      return true;
    }
    List<FieldVector> children = values.getChildrenFromFields();
    if (type instanceof AttributeType.Array array) {
      return mayBreakRule(array.element(), array.nullableElements(), children.get(0));
    }
    if (type instanceof AttributeType.Map map) {
      List<FieldVector> entries = children.get(0).getChildrenFromFields();
      return mayBreakRule(map.key(), false, entries.get(0))
          || mayBreakRule(map.value(), map.nullableValues(), entries.get(1));
    }
    if (type instanceof AttributeType.Struct struct) {
      StructVector structs = (StructVector) values;
      return struct.fields().stream()
          .anyMatch(field ->
              mayBreakRule(field.type(), field.nullable(), structs.getChild(field.name())));
    }
    return !(type instanceof ScalarType
        || type == LogicalType.INT8
        || type == LogicalType.INT16
        || type == LogicalType.TIMESTAMP_NTZ);
  }

  private void checkValue(RecordId id, int row) {
    attribute.check(
        column.isNull(row) ? null : ColumnValues.readUnchecked(attribute.type(), column, row), id);
  }

  private void checkEncoding(FieldVector ids, int row) {
    String fault = encodingFault(column, row);
    if (fault != null) {
      throw new VicinalException(
          ErrorCode.INVALID_RECORD,
          "record " + Keys.id(ids, row) + ", attribute '" + attribute.name() + "'" + fault);
    }
  }

  private @Nullable String encodingFault(FieldVector values, int at) {
    if (values.isNull(at)) {
      return null;
    }
    if (values instanceof ListVector lists) {
      return elementsFault(lists, at);
    }
    if (values instanceof StructVector structs) {
      return fieldsFault(structs, at);
    }
    if (values instanceof TimeMicroVector times
        && !ChronoField.MICRO_OF_DAY.range().isValidValue(times.get(at))) {
      return " is " + times.get(at) + " microseconds after midnight; expected a time of day";
    }
    Utf8Validator text = texts.get(values);
    return text == null || text.isWellFormed(at)
        ? null
        : " is not UTF-8; bytes belong into "
            + (values.equals(column) ? "an attribute" : "elements")
            + " of type "
            + ScalarType.BINARY;
  }

  private @Nullable String elementsFault(ListVector lists, int at) {
    int start = lists.getElementStartIndex(at);
    for (int i = start; i < lists.getElementEndIndex(at); i++) {
      String fault = encodingFault(lists.getDataVector(), i);
      if (fault != null) {
        return ": element " + (i - start) + fault;
      }
    }
    return null;
  }

  private @Nullable String fieldsFault(StructVector structs, int at) {
    boolean variant = structs.getField().getMetadata().containsKey(ArrowSchemas.TYPE);
    for (FieldVector field : structs.getChildrenFromFields()) {
      String fault =
          variant && field.isNull(at)
              ? " is null; expected both parts of a variant"
              : encodingFault(field, at);
      if (fault != null) {
        return ": field '" + field.getName() + "'" + fault;
      }
    }
    return null;
  }
}
