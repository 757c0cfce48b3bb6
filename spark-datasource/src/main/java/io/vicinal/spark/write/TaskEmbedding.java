package io.vicinal.spark.write;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.model.ReportedFields;
import io.vicinal.api.internal.model.StaleVectors;
import io.vicinal.api.internal.model.StaleVectors.Verdict;
import io.vicinal.api.internal.rules.SourceProperties;
import io.vicinal.arrow.SourceColumns;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.internal.NodeEmbedding;
import io.vicinal.spark.connection.TableOption;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives the batches of one task the vectors of the collection's sources. For one thread. */
public final class TaskEmbedding {
  private static final Logger LOG = LoggerFactory.getLogger(TaskEmbedding.class);
  private static final ReportedFields REPORTED = new ReportedFields();

  private final SourceVectors options;
  private final RemoteCollection collection;
  private final CollectionSchema schema;
  private final NodeEmbedding node;

  TaskEmbedding(SourceVectors options, RemoteCollection collection) {
    this.options = options;
    this.collection = collection;
    this.schema = collection.schema();
    this.node = new NodeEmbedding(collection, LOG::warn);
  }

  /**
   * Embeds with the task's model. It also replaces the vectors of an unnamed model, as a node does.
   */
  void fill(VectorSchemaRoot batch) {
    fill(batch, new BitSet());
  }

  /** Embeds a batch of which {@link UpdatedRows} has already examined some rows. */
  void fill(VectorSchemaRoot batch, BitSet updated) {
    for (EmbeddingSource source : EmbeddingSource.allIn(schema)) {
      if (options.hasModel(source)) {
        SourceColumns columns = new SourceColumns(batch, source);
        if (!options.sentModels().containsKey(source.field())) {
          discardUnproven(columns);
        }
        embed(columns);
      }
    }
    for (EmbeddingSource source : SourceProperties.lenient(schema)) {
      SourceColumns columns = new SourceColumns(batch, source);
      StaleVectors rule = new StaleVectors(collection, source);
      if (rule.isStandby() && !options.sentModels().containsKey(source.field())) {
        BitSet exempt = options.scanned().contains(source.field()) ? updated : new BitSet();
        replace(columns, changedRows(columns, rule, exempt));
      }
      fillLenient(columns);
    }
  }

  /** Completes a filled batch for a segment, as a node completes plain batches. */
  void completeThroughNode(VectorSchemaRoot batch) {
    for (EmbeddingSource source : EmbeddingSource.allIn(schema)) {
      if (!options.isNamed(source)) {
        discardUnproven(new SourceColumns(batch, source));
      }
    }
    node.fill(batch);
  }

  private Map<Integer, Verdict> changedRows(
      SourceColumns columns, StaleVectors rule, BitSet exempt) {
    List<Integer> rows = columns.rowsWithVector().stream().filter(row -> !exempt.get(row)).toList();
    List<Verdict> verdicts =
        rule.judge(rows.stream().map(row -> columns.record(schema.idType(), row)).toList());
    Map<Integer, Verdict> changed = new HashMap<>();
    for (int i = 0; i < rows.size(); i++) {
      if (verdicts.get(i) != Verdict.UNCHANGED) {
        changed.put(rows.get(i), verdicts.get(i));
      }
    }
    return changed;
  }

  /**
   * Embeds some rows of a lenient source again, in the task or else through the node. If a text
   * gets no vector, only a field that is not nullable keeps a stale one.
   */
  void replace(SourceColumns columns, Map<Integer, Verdict> rows) {
    if (rows.isEmpty()) {
      return;
    }
    StaleVectors rule = new StaleVectors(collection, columns.source());
    Runnable filler =
        () -> {
          fillLenient(columns);
          node.fill(columns);
        };
    for (int row : columns.embedAgain(rows.keySet(), filler)) {
      VectorRecord written = columns.record(schema.idType(), row);
      boolean hasModel = node.hasModel(columns.source().field());
      if (rows.get(row) == Verdict.STALE || (hasModel && rule.discardsUnproven(written))) {
        rule.checkUnembedded(written.id());
        if (schema.vectorField(columns.source().field()).nullable()) {
          columns.clearRow(row);
        }
      }
    }
  }

  private void discardUnproven(SourceColumns columns) {
    int sent = columns.vectorCount();
    columns.clearUnproven(schema);
    EmbeddingSource source = columns.source();
    if (columns.vectorCount() < sent && REPORTED.add(collection.name(), source.field())) {
      LOG.warn(
          "collection '{}': rows bring vectors for '{}' of an unnamed model, so '{}' is embedded"
              + " in their place. To keep the vectors of an insert, set the option '{}'",
          collection.name(),
          Printable.of(source.field()),
          Printable.of(source.column()),
          TableOption.VECTOR_MODELS.key());
    }
  }

  private void fillLenient(SourceColumns columns) {
    EmbeddingSource source = columns.source();
    try {
      if (!columns.missingTexts().isEmpty() && options.hasModel(source)) {
        options.model().model().check(schema, source.field());
        embed(columns);
      }
    } catch (VicinalException e) {
      if (e.code() != ErrorCode.INVALID_CONFIGURATION) {
        throw e;
      }
      LOG.warn("the node must embed '{}': {}", Printable.of(source.field()), e.getMessage());
    }
  }

  private void embed(SourceColumns columns) {
    columns.fill(options.model().embedDocuments(columns.missingTexts()).vectors());
  }
}
