package io.vicinal.server.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.RateLimitedException;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.document.TokenCounter;
import io.vicinal.api.internal.model.TextVectors;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The calls of a model for a write that must not fail with the model. */
class LenientCallsTest {
  private record Characters(int limit) implements TokenCounter {
    @Override
    public int count(String text) {
      return text.length();
    }
  }

  private final List<String> sent = new ArrayList<>();
  private final DocumentModel failing =
      new DocumentModel(new Characters(100), 1, this::embedOnlyOnce);

  @Test
  void keepsTheVectorsBeforeAnOutageAndCallsNoMore() {
    TextVectors result =
        new EmbeddingCalls(failing, () -> {}).embedLeniently(List.of("a", "b", "c"), 0);

    assertThat(result.vectors()).containsOnlyKeys("a");
    assertThat(result.refusals()).containsOnlyKeys("b", "c").containsValue("down");
    assertThat(sent).containsExactly("a", "b");
  }

  @Test
  void doesNotWaitForALongRateLimit() {
    DocumentModel limited =
        new DocumentModel(
            failing.counter(),
            1,
            texts -> {
              throw new RateLimitedException("later", Duration.ofMinutes(1));
            });

    TextVectors result = new EmbeddingCalls(limited, () -> {}).embedLeniently(List.of("a"), 0);

    assertThat(result.refusals()).containsEntry("a", "later");
  }

  @Test
  void givesUpOnASilentModel() {
    CompletableFuture<List<float[]>> answer = new CompletableFuture<>();
    DocumentModel silent =
        new DocumentModel(failing.counter(), 1, texts -> answer.join())
            .withLenientTimeout(Duration.ofMillis(1));

    TextVectors result = new EmbeddingCalls(silent, () -> {}).embedLeniently(List.of("a"), 0);
    answer.complete(List.of());

    assertThat(result.refusals()).containsEntry("a", "the model gave no answer in 1 ms");
  }

  @Test
  void failsIfTheWriterHasGone() {
    WaitPolicy leaving =
        () -> {
          if (sent.contains("b")) {
            throw new VicinalException(ErrorCode.UNAVAILABLE, "cancelled");
          }
        };

    assertThatThrownBy(
            () -> new EmbeddingCalls(failing, leaving).embedLeniently(List.of("a", "b"), 0))
        .hasMessageContaining("cancelled");
  }

  private List<float[]> embedOnlyOnce(List<String> texts) {
    sent.addAll(texts);
    if (sent.size() > 1) {
      throw new VicinalException(ErrorCode.UNAVAILABLE, "down");
    }
    return List.of(new float[] {1});
  }
}
