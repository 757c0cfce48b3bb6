package io.vicinal.formats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCategory;
import io.vicinal.api.IdType;
import io.vicinal.api.ListType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SparseField;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.AbstractStringAssert;
import org.jspecify.annotations.Nullable;

/** A collection with a field of every kind, and messages for it. */
final class Docs {
  static final String PLACE = "topic docs, partition 2, offset 17: ";
  static final RecordId ID = RecordId.of(7);
  static final VectorRecord RECORD = VectorRecord.of(ID, "v", DenseVector.of(1, 2.5f));
  static final CollectionSchema SCHEMA =
      new CollectionSchema(
          IdType.INT64,
          List.of(VectorField.of("v", 2, Metric.DOT)),
          List.of(new SparseField("words")),
          List.of(
              new Attribute("flag", ScalarType.BOOLEAN),
              new Attribute("small", ScalarType.INT32),
              new Attribute("big", ScalarType.INT64),
              new Attribute("single", ScalarType.FLOAT32),
              new Attribute("price", ScalarType.FLOAT64),
              new Attribute("title", ScalarType.STRING),
              new Attribute("day", ScalarType.DATE),
              new Attribute("at", ScalarType.TIMESTAMP),
              new Attribute("blob", ScalarType.BINARY),
              new Attribute("meta", ScalarType.JSON),
              new Attribute("tags", new ListType(ScalarType.STRING)),
              new Attribute("counts", new ListType(ScalarType.INT64))));

  private Docs() {}

  /** Options, each as {@code name=value}. */
  static Map<String, String> options(String... options) {
    Map<String, String> map = new HashMap<>();
    for (String option : options) {
      String[] parts = option.split("=", 2);
      map.put(parts[0], parts[1]);
    }
    return map;
  }

  static MessageDecoder decoder(String... options) {
    return MessageFormat.of(options(options)).decoder(SCHEMA);
  }

  static Message message(byte @Nullable [] key, byte @Nullable [] value) {
    return new Message("docs", 2, 17, key, value);
  }

  /** Of texts in which ' stands for ". */
  static Message json(@Nullable String key, @Nullable String value) {
    return message(key == null ? null : utf8(key), value == null ? null : utf8(value));
  }

  /** Of a text in which ' stands for ". */
  static byte[] utf8(String text) {
    return text.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
  }

  static Mutation upsert(Map<String, Object> attributes) {
    return new Mutation.Upsert(RECORD.withAttributes(attributes));
  }

  /** What is said of a message that is at fault, behind its place. */
  static AbstractStringAssert<?> assertRefused(MessageDecoder decoder, Message message) {
    VicinalException error =
        catchThrowableOfType(VicinalException.class, () -> decoder.decode(message));
    assertThat(error).hasMessageStartingWith(PLACE);
    assertThat(error.category()).isEqualTo(ErrorCategory.USER);
    return assertThat(String.valueOf(error.getMessage()).substring(PLACE.length()));
  }
}
