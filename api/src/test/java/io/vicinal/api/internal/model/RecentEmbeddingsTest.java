package io.vicinal.api.internal.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RecentEmbeddingsTest {
  private final AtomicLong now = new AtomicLong();
  private final RecentEmbeddings ofTwo = new RecentEmbeddings(500, now::get);
  private final List<String> sent = new ArrayList<>();

  @Test
  void forgetsTheOldestVectorsAndThoseThatHaveExpired() {
    List.of("1", "2", "1", "3", "2", "1").forEach(this::embed);
    now.set(Duration.ofMinutes(15).toNanos());
    embed("3");

    assertThat(sent).containsExactly("1", "2", "3", "1", "3");
  }

  @Test
  void evictsWithoutALookup() {
    embed("1");
    now.set(Duration.ofMinutes(15).toNanos());
    ofTwo.evict();
    // At this time, the lookup itself would evict nothing.
    now.set(0);
    embed("1");
    assertThat(sent).containsExactly("1", "1");
  }

  @Test
  void asksAgainForAVectorThatAFieldMayRefuse() {
    List.of("0", "0", "NaN", "NaN").forEach(this::embed);

    assertThat(sent).hasSize(4);
  }

  private void embed(String text) {
    ofTwo.embed(
        "model",
        List.of(text, text),
        1,
        texts -> {
          sent.addAll(texts);
          return TextVectors.of(texts, same -> List.of(new float[] {Float.parseFloat(text)}));
        });
  }
}
