package io.vicinal.flink.documents;

import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.Projection;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.FieldReference;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.internal.document.DocumentBatch.StoredChunks;
import io.vicinal.api.internal.rules.PlaceholderProperty;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.Retries;
import io.vicinal.client.internal.KnownSchema;
import io.vicinal.flink.connection.Patience;
import io.vicinal.flink.connection.RetryingClient;
import io.vicinal.flink.connection.Target;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Reads a collection's chunks and their settings in the schema of a writer. A node maps the names
 * of an earlier schema for writes, but not for reads. Each method makes one attempt, and may be
 * repeated. For the task's thread.
 */
public final class ChunkStore implements StoredChunks, AutoCloseable {
  private final Target target;
  private final RetryingClient calls;
  private final CollectionSchema schema;
  private final CollectionSchema ofStored;
  private final KnownSchema columns;

  /** For a writer of that schema. It connects at its first call. */
  public ChunkStore(
      Target target, Patience patience, CollectionSchema schema, KnownSchema columns) {
    this.target = target.existing();
    this.calls = new RetryingClient(this.target, patience);
    this.schema = schema;
    this.ofStored = PlaceholderProperty.without(schema);
    this.columns = columns;
  }

  String name() {
    return target.collection();
  }

  /**
   * The writer's schema with the present sizes of chunks. Checks the model against the collection
   * that has the name now, and registers it if the field has none.
   */
  CollectionSchema prepare(Chunking own, EmbeddingModel model) {
    RemoteCollection present = calls.attempt(RemoteCollection::reopen);
    Map<String, String> names = columns.namesIn(present);
    Chunking now =
        Chunking.in(present.schema())
            .filter(found -> hasColumnsOf(own, names, found))
            .filter(found ->
                found.vector().equals(names.get(own.vector()))
                    || hasSource(present, found.vector()))
            .orElseThrow(() -> outdated("the properties 'chunking.*' name other columns"));
    CollectionSchema sized =
        new Chunking(own.text(), own.vector(), own.start(), own.end(), now.tokens(), now.overlap())
            .applyTo(schema);
    String vector = names.get(own.vector());
    if (vector == null) {
      // The field is dropped. A batch embeds nothing for a source with another model than its own.
      String successor = EmbeddingModel.nameIn(present.schema(), now.vector()).orElseThrow();
      return SchemaChange.applyAll(
          sized, new EmbeddingSource(own.vector(), own.text(), successor).changes());
    }
    if (!hasSource(present, vector) || EmbeddingSource.in(schema, own.vector()).isEmpty()) {
      model.check(present.schema(), vector);
    }
    if (EmbeddingModel.nameIn(present.schema(), vector).isEmpty()) {
      calls.attemptDatabase(database -> model.register(database, name(), vector));
    }
    return sized;
  }

  /** The writer's columns that are not dropped. */
  Set<String> remainingColumns() {
    return columns.namesIn(calls.attempt(RemoteCollection::reopen)).keySet();
  }

  private static boolean hasSource(RemoteCollection present, String field) {
    return EmbeddingSource.in(present.schema(), field).isPresent();
  }

  private static boolean hasColumnsOf(Chunking own, Map<String, String> names, Chunking now) {
    return now.text().equals(names.get(own.text()))
        && now.start().equals(own.start().map(names::get))
        && now.end().equals(own.end().map(names::get));
  }

  @Override
  public void scan(ScanRequest request, Consumer<VectorRecord> each) {
    RemoteCollection present = calls.attempt(RemoteCollection::reopen);
    calls.attempt(connected -> {
      try {
        scan(present, request, each);
      } catch (VicinalException e) {
        if (Retries.isRetryable(e) || connected.reopen().schemaId() == present.schemaId()) {
          throw e;
        }
        throw new VicinalException(
            ErrorCode.UNAVAILABLE, "Cannot read " + target + ": its columns changed", e);
      }
      return present;
    });
  }

  private void scan(RemoteCollection present, ScanRequest request, Consumer<VectorRecord> each) {
    Map<String, String> names = columns.namesIn(present);
    Map<String, String> own = new HashMap<>();
    names.forEach((writers, now) -> own.put(now, writers));
    UnaryOperator<String> toPresent = name -> required(names, name, "is dropped");
    // A patch writes whole chunks back, so it would clear a column that the writer lacks.
    UnaryOperator<String> toOwn = name -> required(own, name, "is new, and a patch would clear it");
    boolean whole = request.projection().equals(Projection.ALL);
    // The node fills a new field with a source, and a dropped field has no vectors to reuse.
    Stream<String> fields =
        whole
            ? Projection.ALL.allFields(present.schema()).stream()
                .filter(name -> own.containsKey(name) || !hasSource(present, name))
            : request.projection().allFields(schema).stream()
                .filter(name -> names.containsKey(name) || schema.findVectorField(name).isEmpty())
                .map(toPresent);
    ScanRequest renamed =
        ScanRequest.ALL
            .where(renamed(request.filter().orElseThrow(), toPresent))
            .returning(Projection.of(fields.toArray(String[]::new)));
    StoredChunks.of(present)
        .scan(
            renamed,
            stored -> {
              VectorRecord chunk =
                  new VectorRecord(
                      stored.id(),
                      renamed(stored.vectors(), toOwn),
                      renamed(stored.sparseVectors(), toOwn),
                      renamed(stored.attributes(), toOwn));
              if (whole) {
                requireWritable(chunk);
              }
              each.accept(chunk);
            });
  }

  /** A filter of documents lists values of their key's columns. */
  private static Filter renamed(Filter documents, UnaryOperator<String> names) {
    if (documents instanceof Filter.In in) {
      return new Filter.In(FieldReference.of(names.apply(in.field().name())), in.literals());
    }
    return new Filter.And(
        ((Filter.And) documents).operands().stream().map(each -> renamed(each, names)).toList());
  }

  private static <T> Map<String, T> renamed(Map<String, T> values, UnaryOperator<String> names) {
    Map<String, T> renamed = new LinkedHashMap<>();
    values.forEach((name, value) -> renamed.put(names.apply(name), value));
    return renamed;
  }

  private String required(Map<String, String> names, String column, String otherwise) {
    return Optional.ofNullable(names.get(column))
        .orElseThrow(() -> outdated("column '" + column + "' " + otherwise));
  }

  private void requireWritable(VectorRecord chunk) {
    try {
      ofStored.check(chunk);
    } catch (VicinalException e) {
      throw outdated("a patch cannot keep a stored chunk: " + e.getMessage());
    }
  }

  private VicinalException outdated(String change) {
    return new VicinalException(
        ErrorCode.INVALID_CONFIGURATION,
        Printable.of(
            ("Cannot write documents to %s, which has changed since the job began: %s. Restart the"
                    + " job; if this stays, restore it with another 'sink.schema-tag'")
                .formatted(target, change)));
  }

  @Override
  public void close() {
    calls.close();
  }
}
