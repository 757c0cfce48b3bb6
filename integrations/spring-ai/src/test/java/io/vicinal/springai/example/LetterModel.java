package io.vicinal.springai.example;

import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.springframework.ai.document.Document;
import org.springframework.ai.embedding.Embedding;
import org.springframework.ai.embedding.EmbeddingModel;
import org.springframework.ai.embedding.EmbeddingRequest;
import org.springframework.ai.embedding.EmbeddingResponse;
import org.springframework.stereotype.Component;

/** Embeds a text as the counts of its letters. */
@Component
public final class LetterModel implements EmbeddingModel {
  public static final int DIMENSION = 32;

  @Override
  public EmbeddingResponse call(EmbeddingRequest request) {
    List<String> texts = request.getInstructions();
    return new EmbeddingResponse(
        IntStream.range(0, texts.size())
            .mapToObj(i -> new Embedding(counts(texts.get(i)), i))
            .toList());
  }

  @Override
  public float[] embed(Document document) {
    return counts(Objects.requireNonNull(document.getText()));
  }

  private static float[] counts(String text) {
    float[] counts = new float[DIMENSION];
    text.chars().forEach(letter -> counts[letter % DIMENSION]++);
    return counts;
  }
}
