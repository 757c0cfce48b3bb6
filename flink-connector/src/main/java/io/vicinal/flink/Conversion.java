package io.vicinal.flink;

import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Condition;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.PlaceholderProperty;
import io.vicinal.client.MutationSize;
import io.vicinal.flink.batch.DirectConverter;
import io.vicinal.flink.documents.DocumentBuffer;
import io.vicinal.flink.documents.DocumentConverter;
import io.vicinal.formats.KeyEvidence;
import io.vicinal.formats.mapping.ColumnRoles;
import io.vicinal.formats.mapping.UnavailableValue;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Makes elements into changes that a collection takes. For the task's thread. */
final class Conversion<IN> {
  /** With the batch that it joins, it stays below what a node receives at once. */
  private static final long MAX_CHANGE_BYTES = 32L << 20;

  private final MutationConverter<IN> converter;
  private final @Nullable DirectConverter<IN> direct;
  private final CollectionSchema schema;
  private final DocumentBuffer documents;
  private final boolean ofDocuments;
  private final long vectorBytes;
  private final UnavailableValue placeholder;

  /** The placeholder that the collection refuses, if that is not the sink's own. */
  private final @Nullable UnavailableValue refused;

  /** Null if the converter decodes messages: its decoder has looked for what they lack. */
  private @Nullable LackingValues lacking;

  @SuppressWarnings("unchecked") // A converter that is also a direct one is so of its elements.
  Conversion(
      MutationConverter<IN> converter,
      CollectionSchema schema,
      DocumentBuffer documents,
      UnavailableValue placeholder) {
    this.placeholder = placeholder;
    this.refused =
        PlaceholderProperty.in(schema)
            .filter(text -> !placeholder.isValueIn(text))
            .map(UnavailableValue::new)
            .orElse(null);
    this.converter = converter;
    this.ofDocuments = converter.writesDocuments(schema);
    this.direct =
        !ofDocuments && converter instanceof DirectConverter<?>
            ? (DirectConverter<IN>) converter
            : null;
    this.schema = schema;
    this.documents = documents;
    this.vectorBytes = MutationSize.ofVectors(schema);
  }

  /** Prepares the converter for records or for documents. */
  void open(KeyEvidence keys) {
    openConverter(keys);
    lacking = keys.hasDecoder() ? null : new LackingValues(schema, placeholder);
  }

  private void openConverter(KeyEvidence keys) {
    if (!ofDocuments) {
      converter.open(schema, keys);
      return;
    }
    Chunking chunking = documents.requiredChunking();
    if (converter instanceof DocumentConverter aware) {
      aware.openForDocuments(schema, chunking);
      if (aware.lacksText(chunking.text())) {
        LackingValues.refuseOrWarnOfTextlessRows(schema, chunking);
      }
    } else {
      converter.open(ColumnRoles.ofDocuments(chunking, schema), keys);
    }
  }

  /** Whether a change goes through the {@link DocumentBuffer}, which also checks it. */
  boolean isForBuffer(Mutation change) {
    return change instanceof Mutation.Replace chunks ? documents.embeds(chunks) : ofDocuments;
  }

  /** The bytes of a change in a batch, where each row takes the room of the vectors it lacks. */
  long bytes(Mutation change) {
    if (change instanceof Mutation.Replace replace) {
      return vectorBytes
          + replace.chunks().stream().mapToLong(each -> bytes(new Mutation.Upsert(each))).sum();
    }
    return Math.max(MutationSize.of(change), vectorBytes);
  }

  /** The bytes of an element that {@link #direct} can write, or {@code NOT_DIRECT}. */
  long directSize(IN element) {
    long size = direct == null ? DirectConverter.NOT_DIRECT : direct.measure(element);
    boolean fits = size != DirectConverter.NOT_DIRECT && size <= MAX_CHANGE_BYTES;
    return fits && !holdsPlaceholder(element) ? size : DirectConverter.NOT_DIRECT;
  }

  private boolean holdsPlaceholder(IN element) {
    return direct().holds(element, placeholder)
        || (refused != null && direct().holds(element, refused));
  }

  DirectConverter<IN> direct() {
    return Objects.requireNonNull(direct);
  }

  /**
   * The change of an element, if it stands for one.
   *
   * @throws VicinalException why the element cannot be written, or not now
   */
  Optional<Mutation> convert(IN element) {
    Optional<Mutation> converted = ask(element);
    if (lacking != null) {
      try {
        converted.ifPresent(lacking::check);
      } catch (VicinalException e) {
        throw located(element, e);
      }
    }
    return converted.map(change -> isForBuffer(change) ? change : checked(element, change));
  }

  private Optional<Mutation> ask(IN element) {
    try {
      return converter.changeOf(element);
    } catch (VicinalException e) {
      throw e;
    } catch (RuntimeException e) {
      throw new VicinalException(
          ErrorCode.INVALID_RECORD, origin(element) + "the converter refused an element: " + e, e);
    }
  }

  private Mutation checked(IN element, Mutation mutation) {
    if (mutation.condition().kind() != Condition.Kind.NONE) {
      throw new VicinalException(
          ErrorCode.INVALID_RECORD,
          ("a change of record %s has a condition, which would fail when it is written again;"
                  + " expected none: let a version field decide")
              .formatted(mutation.id()));
    }
    mutation.check(schema);
    long size = bytes(mutation);
    if (size > MAX_CHANGE_BYTES) {
      throw new VicinalException(
          ErrorCode.TOO_LARGE,
          "%srecord %s has %d bytes; expected at most %d"
              .formatted(origin(element), mutation.id(), size, MAX_CHANGE_BYTES));
    }
    return mutation;
  }

  /** An error about an element, which begins with where that came from. */
  VicinalException located(IN element, VicinalException error) {
    String origin = origin(element);
    return origin.isEmpty()
        ? error
        : new VicinalException(error.code(), origin + error.getMessage(), error.getCause());
  }

  private String origin(IN element) {
    return converter.origin(element).map(place -> place + ": ").orElse("");
  }
}
