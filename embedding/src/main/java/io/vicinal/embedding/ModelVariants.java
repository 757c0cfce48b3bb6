package io.vicinal.embedding;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Chooses how a model embeds for a field, so that new vectors match the stored ones. Thread-safe.
 *
 * <p>The <em>base</em> variant has the fingerprint and the document vectors of release 0.2.0. The
 * <em>full</em> variant applies all settings, and has another fingerprint if that changes a
 * document's vector. Queries are not stored, so they get the query prompt in both.
 */
final class ModelVariants {
  private static final System.Logger LOG = System.getLogger(ModelVariants.class.getName());

  private final Encoding encoding;
  private final FieldEmbedder base;
  private final FieldEmbedder full;
  private final Set<String> warnings = ConcurrentHashMap.newKeySet();

  ModelVariants(OnnxModel runner, ModelParts parts, int dimension) {
    int shortened = Math.min(dimension, parts.encoding().maxDimension());
    this.encoding = parts.encoding();
    this.base =
        new FieldEmbedder(
            new EmbeddingModel(parts.names().base(), dimension),
            runner.encoder(encoding.base(), dimension),
            runner.encoder(encoding.base().withPrompt(encoding.query().prompt()), dimension),
            runner.counter(encoding.base()));
    this.full =
        new FieldEmbedder(
            new EmbeddingModel(parts.names().full(), shortened),
            runner.encoder(encoding.document(), shortened),
            runner.encoder(encoding.query(), shortened),
            runner.counter(encoding.document()));
  }

  List<EmbeddingModel> models() {
    return Stream.of(base.model(), full.model()).distinct().toList();
  }

  FieldEmbedder forNewField() {
    if (!encoding.unsupported().isEmpty()) {
      throw unsupported("FIELD");
    }
    return full;
  }

  private VicinalException unsupported(String field) {
    return new VicinalException(
        ErrorCode.INVALID_CONFIGURATION,
        ("Cannot embed with model '%1$s': settings %2$s are not supported. Compute the vectors"
                + " with sentence-transformers, or set the collection's property '%3$s' to"
                + " '%1$s' to embed without these settings")
            .formatted(
                base.model().name(), encoding.unsupported(), EmbeddingModel.property(field)));
  }

  FieldEmbedder forField(CollectionSchema schema, String field) {
    boolean needsBase = needsBase(schema, field);
    if (!needsBase && !encoding.unsupported().isEmpty()) {
      // First, so that nobody is advised to rename the model of another model's vectors.
      base.model().check(schema, field);
      throw unsupported(field);
    }
    FieldEmbedder chosen = needsBase ? base : full;
    chosen.model().check(schema, field);
    if (needsBase) {
      warnOfOmissions(
          encoding.base(),
          "for vector field '" + field + "'",
          "embed the records again, into a new field of dimension " + full.model().dimension());
    }
    return chosen;
  }

  /** The rules for texts of which neither the field nor the kind is known. */
  TextRules withoutField() {
    warnOfOmissions(
        encoding.plain(),
        "in a call without a collection and field",
        "pass a new field to Flink's embed or to forField");
    return encoding.plain();
  }

  private boolean needsBase(CollectionSchema schema, String field) {
    if (encoding.omittedBy(encoding.base()).isEmpty()) {
      return false;
    }
    Optional<String> name = EmbeddingModel.nameIn(schema, field);
    if (name.isPresent()) {
      return base.model().isNamed(name.get());
    }
    // A field without a model may have been declared for whole vectors, despite truncate_dim.
    int whole = base.model().dimension();
    return whole != full.model().dimension()
        && schema.findVectorField(field).filter(found -> found.dimension() == whole).isPresent();
  }

  private void warnOfOmissions(TextRules used, String where, String remedy) {
    List<String> omitted = encoding.omittedBy(used);
    if (!omitted.isEmpty() && warnings.add(where)) {
      LOG.log(
          Level.WARNING,
          ("Model %s ignores %s %s, to match vectors that may be stored. Its vectors differ from"
                  + " those of encode_document in sentence-transformers. To get those, %s")
              .formatted(
                  base.model().name(),
                  omitted,
                  where,
                  encoding.unsupported().isEmpty() ? remedy : "use that library"));
    }
  }
}
