package io.vicinal.kafka.embed;

import io.vicinal.api.DenseVector;
import io.vicinal.api.Mutation;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.model.TextVectors;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * Holds a change whose vectors may still have to be computed.
 *
 * @param texts by the vector field that each is to fill
 */
public record Unembedded(Mutation change, Map<String, String> texts) {
  /** The error of the change, if the model of a field has refused its text. */
  Optional<VicinalException> refusal(Function<String, TextVectors> ofField) {
    return texts.entrySet().stream()
        .flatMap(text ->
            ofField
                .apply(text.getKey())
                .refusal("record " + change.id(), List.of(text.getValue()))
                .stream())
        .findFirst();
  }

  /** The whole change, given what the model of each field has made of the texts. */
  Mutation with(Function<String, TextVectors> ofField) {
    if (texts.isEmpty()) {
      return change;
    }
    if (change instanceof Mutation.Partial patch) {
      return patch.with(with(patch.changes(), ofField), patch.removed());
    }
    Mutation.Upsert upsert = (Mutation.Upsert) change;
    return new Mutation.Upsert(with(upsert.record(), ofField), upsert.condition());
  }

  private VectorRecord with(VectorRecord record, Function<String, TextVectors> ofField) {
    Map<String, DenseVector> vectors = new HashMap<>(record.vectors());
    texts.forEach((field, text) ->
        vectors.put(
            field,
            DenseVector.of(Objects.requireNonNull(ofField.apply(field).vectors().get(text)))));
    return new VectorRecord(record.id(), vectors, record.sparseVectors(), record.attributes());
  }
}
