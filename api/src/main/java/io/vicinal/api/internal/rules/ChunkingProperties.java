package io.vicinal.api.internal.rules;

import io.vicinal.api.AttributeType;
import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DocumentKey;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;

/**
 * Maps a {@link Chunking} to the properties of a table. Earlier releases kept any property, so
 * wrong ones are stored too; a writer of documents says what is wrong with them.
 */
public final class ChunkingProperties {
  /** The property that turns chunking on. */
  public static final String TEXT = "chunking.text";

  /** The property that names the vector field. */
  public static final String VECTOR = "chunking.vector";

  /** The property that names the column of start offsets. */
  public static final String START = "chunking.start";

  /** The property that names the column of end offsets. */
  public static final String END = "chunking.end";

  /** The property that has the size of a chunk. */
  public static final String TOKENS = "chunking.tokens";

  private static final String OVERLAP = "chunking.overlap";

  /** Those that name the columns of the offsets, without which chunking goes on. */
  public static final List<String> OF_OFFSETS = List.of(START, END);

  /** The properties whose value is the name of a column. */
  public static final List<String> OF_COLUMNS = List.of(TEXT, VECTOR, START, END);

  private ChunkingProperties() {}

  /** Whether a property is one of a {@link Chunking}. */
  public static boolean isSetting(String property) {
    return OF_COLUMNS.contains(property) || property.equals(TOKENS) || property.equals(OVERLAP);
  }

  /** See {@link Chunking#applyTo}. */
  public static CollectionSchema write(Chunking chunking, CollectionSchema schema) {
    Map<String, String> properties = new HashMap<>(schema.layout().properties());
    properties.keySet().removeIf(ChunkingProperties::isSetting);
    properties.put(TEXT, chunking.text());
    properties.put(VECTOR, chunking.vector());
    chunking.start().ifPresent(column -> properties.put(START, column));
    chunking.end().ifPresent(column -> properties.put(END, column));
    if (chunking.tokens() != Chunking.DEFAULT_TOKENS) {
      properties.put(TOKENS, Integer.toString(chunking.tokens()));
    }
    chunking.overlap().ifPresent(tokens -> properties.put(OVERLAP, Integer.toString(tokens)));
    CollectionSchema written = schema.withLayout(schema.layout().withProperties(properties));
    read(written);
    return written;
  }

  /** See {@link Chunking#in}. */
  public static Optional<Chunking> read(CollectionSchema schema) {
    Map<String, String> properties = schema.layout().properties();
    if (!properties.containsKey(TEXT)) {
      return Optional.empty();
    }
    DocumentKey.of(schema);
    for (String property : properties.keySet()) {
      if (property.startsWith("chunking.") && !isSetting(property)) {
        throw refusal(
            schema,
            property,
            "no such property, but %s, %s or one of %s",
            TOKENS,
            OVERLAP,
            OF_COLUMNS);
      }
    }
    List<String> integers = attributes(schema, Set.of(ScalarType.INT32, ScalarType.INT64));
    Optional<String> start = column(schema, START, "an int32 or int64 column", integers);
    start.ifPresent(integers::remove);
    List<String> strings = attributes(schema, Set.of(ScalarType.STRING));
    return Optional.of(
        new Chunking(
            column(schema, TEXT, "a string column outside the key", strings).orElseThrow(),
            vector(schema),
            start,
            column(schema, END, "an int32 or int64 column", integers),
            number(schema, TOKENS).orElse(Chunking.DEFAULT_TOKENS),
            number(schema, OVERLAP)));
  }

  /**
   * Refuses a change of a schema that would stop the writers of its documents, or {@linkplain
   * #checkVectorsStayValid outdate its vectors}.
   *
   * @param nextName the name that a column has after the change, unless it is dropped
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT}
   */
  public static void checkChange(
      CollectionSchema before, CollectionSchema next, Function<String, Optional<String>> nextName) {
    checkVectorsStayValid(before, next, nextName);
    if (isInUse(before)) {
      read(next);
    }
  }

  /** The column whose chunks a vector field gets; empty for any other field. */
  public static Optional<String> textOf(CollectionSchema schema, String field) {
    return vectorName(schema)
        .filter(field::equals)
        .map(any -> schema.layout().properties().get(TEXT));
  }

  /** Whether a valid {@link Chunking} splits a column. */
  static boolean isChunked(CollectionSchema schema, String column) {
    return column.equals(schema.layout().properties().get(TEXT)) && isInUse(schema);
  }

  /** Whether a collection has a valid {@link Chunking}. */
  public static boolean isInUse(CollectionSchema schema) {
    try {
      return read(schema).isPresent();
    } catch (VicinalException wrongAlready) {
      return false;
    }
  }

  /**
   * Refuses a patch or a merge of a chunk that changes its text and keeps its vector.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_RECORD}
   */
  public static void checkPatch(CollectionSchema schema, RecordId chunk, Set<String> fields) {
    String text = schema.layout().properties().get(TEXT);
    if (text != null && fields.contains(text)) {
      String vector = vectorName(schema).orElseThrow();
      if (!fields.contains(vector) && isInUse(schema)) {
        throw new VicinalException(
            ErrorCode.INVALID_RECORD,
            ("Cannot change '%s' of chunk %s alone: '%s' would stay that of the former text;"
                    + " write the whole document, or change both")
                .formatted(text, chunk, vector));
      }
    }
  }

  /**
   * Refuses another model or text column for the vectors of chunks: a chunk that seems unchanged
   * would keep a vector that is not its own.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT}
   */
  private static void checkVectorsStayValid(
      CollectionSchema before, CollectionSchema next, Function<String, Optional<String>> nextName) {
    Optional<String> field =
        vectorName(before)
            .flatMap(nextName)
            .filter(name -> vectorName(next).equals(Optional.of(name)));
    Optional<String> model =
        field.flatMap(any -> EmbeddingModel.nameIn(before, vectorName(before).orElseThrow()));
    if (model.isEmpty()) {
      return;
    }
    if (EmbeddingModel.nameIn(next, field.get())
        .filter(new EmbeddingModel(model.get(), 1)::isNamed)
        .isEmpty()) {
      throw staleVectors(
          EmbeddingModel.property(field.get()),
          model.get(),
          "run 'vicinal collections change-model', or add a vector field and name it in '%s'"
              .formatted(VECTOR));
    }
    String former = before.layout().properties().getOrDefault(TEXT, "");
    String text = next.layout().properties().getOrDefault(TEXT, "");
    // A misspelled name is no column, and may be corrected.
    List<String> texts = attributes(before, Set.of(ScalarType.STRING));
    if (texts.contains(former)
        && nextName.apply(former).filter(name -> !name.equals(text)).isPresent()
        && texts.stream().map(nextName).anyMatch(Optional.of(text)::equals)) {
      throw staleVectors(
          TEXT, former, "add a vector field for the new column, and name it in '" + VECTOR + "'");
    }
  }

  private static VicinalException staleVectors(String property, String former, String remedy) {
    return new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        "Cannot change '%s': unchanged chunks would keep the vectors of '%s'; %s"
            .formatted(property, Printable.of(former), remedy));
  }

  /** Without the property it is the first field, which stays so when others are added. */
  private static Optional<String> vectorName(CollectionSchema schema) {
    Map<String, String> properties = schema.layout().properties();
    return Optional.ofNullable(properties.get(TEXT))
        .map(any -> properties.getOrDefault(VECTOR, schema.vectorFields().get(0).name()));
  }

  private static String vector(CollectionSchema schema) {
    List<String> fields = schema.vectorFields().stream().map(VectorField::name).toList();
    return column(schema, VECTOR, "a vector field", fields).orElse(fields.get(0));
  }

  private static List<String> attributes(CollectionSchema schema, Set<AttributeType> types) {
    List<String> names = new ArrayList<>();
    schema.attributes().stream()
        .filter(column -> types.contains(column.type()))
        .forEach(column -> names.add(column.name()));
    names.removeAll(schema.key().names());
    names.remove(ChunkDigest.COLUMN);
    schema.versionField().ifPresent(names::remove);
    return names;
  }

  private static Optional<String> column(
      CollectionSchema schema, String property, String kind, List<String> possible) {
    String name = schema.layout().properties().get(property);
    if (name != null && !possible.contains(name)) {
      throw refusal(schema, property, "%s, which are %s", kind, possible);
    }
    return Optional.ofNullable(name);
  }

  private static OptionalInt number(CollectionSchema schema, String property) {
    String text = schema.layout().properties().get(property);
    if (text != null && !text.matches("[0-9]{1,6}")) {
      throw refusal(schema, property, "a whole number below a million");
    }
    return text == null ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(text));
  }

  @SuppressWarnings("AnnotateFormatMethod") // This module has no dependencies.
  private static VicinalException refusal(
      CollectionSchema schema, String property, String expected, Object... arguments) {
    return new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        "Cannot chunk documents: the property '%s' is '%s'; expected %s"
            .formatted(
                Printable.of(property),
                Printable.of(schema.layout().properties().getOrDefault(property, "")),
                expected.formatted(arguments)));
  }
}
