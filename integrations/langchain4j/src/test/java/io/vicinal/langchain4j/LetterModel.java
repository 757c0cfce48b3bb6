package io.vicinal.langchain4j;

import dev.langchain4j.data.embedding.Embedding;
import dev.langchain4j.data.segment.TextSegment;
import dev.langchain4j.model.embedding.EmbeddingModel;
import dev.langchain4j.model.output.Response;
import java.util.List;

/** Embeds a text as the counts of its letters. */
final class LetterModel implements EmbeddingModel {
  static final int DIMENSION = 32;

  @Override
  public Response<Embedding> embed(String text) {
    float[] counts = new float[DIMENSION];
    text.chars().forEach(letter -> counts[letter % DIMENSION]++);
    return Response.from(Embedding.from(counts));
  }

  @Override
  public Response<Embedding> embed(TextSegment segment) {
    return embed(segment.text());
  }

  @Override
  public Response<List<Embedding>> embedAll(List<TextSegment> segments) {
    return Response.from(segments.stream().map(each -> embed(each).content()).toList());
  }
}
