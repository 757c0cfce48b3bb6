package io.vicinal.server.text;

import io.vicinal.api.DenseVector;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.Printable;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.model.ReportedFields;
import io.vicinal.api.internal.model.StaleVectors;
import io.vicinal.api.internal.model.StaleVectors.Embedded;
import io.vicinal.api.internal.model.StaleVectors.Verdict;
import io.vicinal.api.internal.rules.ChunkDigest;
import io.vicinal.api.internal.rules.ReplaceRules;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the vectors that may not be those of their source's text, so that the text is embedded.
 * For a strict source it reads no stored record, so a repeated write has the same outcome.
 */
final class SentVectors {
  private static final Logger logger = LoggerFactory.getLogger(SentVectors.class);

  /**
   * Collections with their fields. An intake may last for one request, so the process remembers.
   */
  private static final ReportedFields REPORTED = new ReportedFields();

  private final VectorCollection collection;
  private final EmbeddingSource source;
  private final ChunkDigest digest;

  SentVectors(VectorCollection collection, EmbeddingSource source) {
    this.collection = collection;
    this.source = source;
    this.digest = new ChunkDigest(collection.schema().vectorField(source.field()), source.model());
  }

  /** A replacement of chunks that writes the text does not inherit the vector. */
  Mutation withoutInherited(Mutation change) {
    return tryWithoutInherited(change)
        .orElseThrow(() ->
            new VicinalException(
                ErrorCode.INVALID_RECORD,
                ("Cannot patch '%s' in the document of %s and inherit '%s'; replace the"
                        + " whole document")
                    .formatted(source.column(), change.id(), source.field())));
  }

  /** As {@link #withoutInherited}; empty if the change would stop being a patch. */
  Optional<Mutation> tryWithoutInherited(Mutation change) {
    if (!(change instanceof Mutation.Replace replace)
        || replace.inherited().contains(source.column())
        || !replace.inherited().contains(source.field())) {
      return Optional.of(change);
    }
    Set<String> inherited = new HashSet<>(replace.inherited());
    inherited.remove(source.field());
    if (ReplaceRules.isPatch(collection.schema(), replace.inherited())
        && !ReplaceRules.isPatch(collection.schema(), inherited)) {
      return Optional.empty();
    }
    return Optional.of(
        new Mutation.Replace(
            replace.id(),
            replace.chunks().stream().map(this::withoutVector).toList(),
            replace.version(),
            inherited));
  }

  /**
   * For a write that names no model: keeps only the vectors that a chunk's digest proves.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_RECORD} for a vector without its text
   */
  Mutation withoutUnproven(Mutation change) {
    if (inheritsVector(change)) {
      return change;
    }
    return ChangedRecords.map(
        change, record -> isUnproven(record) ? discardVector(record, change) : record);
  }

  /**
   * For a write to a standby field that names no model: applies the verdicts of {@link
   * StaleVectors}.
   *
   * @param model embeds texts, each of which comes with the id of one of its records
   */
  List<Mutation> withoutStale(
      List<Mutation> changes, Function<Map<String, RecordId>, Embedded> model) {
    StaleVectors rule = new StaleVectors(collection, source);
    List<VectorRecord> sent =
        changes.stream().flatMap(this::rewritten).filter(this::isUnproven).toList();
    List<Verdict> verdicts = rule.judge(sent);
    List<Integer> changed =
        IntStream.range(0, sent.size())
            .filter(i -> verdicts.get(i) != Verdict.UNCHANGED)
            .boxed()
            .toList();
    Map<String, RecordId> idsByText = new LinkedHashMap<>();
    changed.forEach(i -> idsByText.putIfAbsent(rule.textOf(sent.get(i)), sent.get(i).id()));
    idsByText.keySet().removeIf(String::isBlank);
    Embedded embedded = model.apply(idsByText);
    IdentityHashMap<VectorRecord, VectorRecord> edits = new IdentityHashMap<>();
    for (int i : changed) {
      VectorRecord record = sent.get(i);
      float[] vector = embedded.vectors().get(rule.textOf(record));
      if (vector != null
          || verdicts.get(i) == Verdict.STALE
          || (embedded.hasModel() && rule.discardsUnproven(record))) {
        edits.put(record, withVector(record, vector));
      }
    }
    return changes.stream()
        .map(change -> ChangedRecords.map(change, record -> edits.getOrDefault(record, record)))
        .toList();
  }

  /** The records of a change that write the text and do not inherit the vector. */
  Stream<VectorRecord> rewritten(Mutation change) {
    return writesText(change) && !inheritsVector(change)
        ? ChangedRecords.of(change)
        : Stream.empty();
  }

  private boolean inheritsVector(Mutation change) {
    return change instanceof Mutation.Replace replace
        && replace.inherited().contains(source.field());
  }

  private boolean isUnproven(VectorRecord record) {
    DenseVector vector = record.vectors().get(source.field());
    return vector != null
        && !(record.attributes().get(ChunkDigest.COLUMN) instanceof Long sent
            && record.attributes().get(source.column()) instanceof String text
            && sent == digest.of(text, vector.toArray()));
  }

  private VectorRecord discardVector(VectorRecord record, Mutation change) {
    if (!writesText(change)) {
      throw new VicinalException(
          ErrorCode.INVALID_RECORD,
          "Cannot write '%s' of record %s without its source '%s'; write that text instead"
              .formatted(source.field(), record.id(), source.column()));
    }
    if (REPORTED.add(collection.name(), source.field())) {
      logger.warn(
          "collection '{}': a write brings vectors for '{}' and names no model, so '{}' is"
              + " embedded in their place. Leave the vectors out, or name their model",
          collection.name(),
          Printable.of(source.field()),
          Printable.of(source.column()));
    }
    return withoutVector(record);
  }

  private boolean writesText(Mutation change) {
    if (change instanceof Mutation.Replace replace) {
      return !replace.inherited().contains(source.column());
    }
    return !(change instanceof Mutation.Partial patch) || patch.fields().contains(source.column());
  }

  private VectorRecord withoutVector(VectorRecord record) {
    return withVector(record, null);
  }

  private VectorRecord withVector(VectorRecord record, float @Nullable [] vector) {
    Map<String, DenseVector> vectors = new HashMap<>(record.vectors());
    vectors.compute(
        source.field(), (field, sent) -> vector == null ? null : DenseVector.of(vector));
    return new VectorRecord(record.id(), vectors, record.sparseVectors(), record.attributes());
  }
}
