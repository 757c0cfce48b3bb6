package io.vicinal.embedding;

import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/** Passes equal texts of a call to a model once. Every call of a model goes through it. */
record DistinctTexts(FieldEmbedder.Encoder model) implements FieldEmbedder.Encoder {
  @Override
  public List<float[]> embed(List<String> texts, IntConsumer truncated) {
    Map<String, Integer> places = new LinkedHashMap<>();
    texts.forEach(text -> places.putIfAbsent(text, places.size()));
    // The model refuses a null by its index among the caller's texts.
    if (places.size() == texts.size() || places.containsKey(null)) {
      return model.embed(texts, truncated);
    }
    BitSet cut = new BitSet();
    int[] placeOf =
        texts.stream().mapToInt(text -> Objects.requireNonNull(places.get(text))).toArray();
    try {
      List<float[]> vectors = model.embed(List.copyOf(places.keySet()), cut::set);
      return Arrays.stream(placeOf).mapToObj(place -> vectors.get(place).clone()).toList();
    } finally {
      // The error for a refused text carries the other vectors, which may be of truncated texts.
      IntStream.range(0, placeOf.length).filter(i -> cut.get(placeOf[i])).forEach(truncated);
    }
  }
}
