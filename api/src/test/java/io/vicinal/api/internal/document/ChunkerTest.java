package io.vicinal.api.internal.document;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Chunking;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ChunkerTest {
  /** A token for each four characters of a word. */
  private static final TokenCounter COUNTER =
      new TokenCounter() {
        @Override
        public int limit() {
          return 254;
        }

        @Override
        public int count(String text) {
          int tokens = 0;
          for (int i = 0, length = 0; i < text.length(); i++) {
            length = text.charAt(i) <= ' ' ? 0 : length + 1;
            tokens += length % 4 == 1 ? 1 : 0;
          }
          return tokens;
        }
      };

  private static final Chunking DEFAULT = Chunking.of("body", "v");

  private final long seed = Long.getLong("vicinal.seed", 20_261_230L);
  private final SplittableRandom random = new SplittableRandom(seed);

  @Test
  void cutsAtSentencesAndRepeatsTheLastOneWithinAParagraph() {
    String text =
        "Seas\n\nOne two, e.g. six. Red and tan. Big old cat. Hot wet day. Far off sea."
            + "\r\n\r\n  \uD83D\uDC33 The end, or so it was for all of us.\n";

    List<Chunk> chunks = new Chunker(DEFAULT.withTokens(16, 4), COUNTER).split(text);

    assertThat(chunks).hasSize(3);
    assertThat(chunks.get(0).text()).startsWith("Seas\n\nOne two, e.g. six.").endsWith(".");
    assertThat(chunks.get(1).text()).matches("[A-Z].*Far off sea\\.");
    assertThat(chunks.get(0).end() - chunks.get(1).start()).isEqualTo("Red and tan.".length());
    assertThat(chunks.get(2))
        .isEqualTo(new Chunk("\uD83D\uDC33 The end, or so it was for all of us.", 82, 120));
  }

  @Test
  void cutsChineseAfterItsFullStops() {
    String sentence = "他说：「今天的天气非常好，我们一起去公园散步吧。」";

    assertThat(new Chunker(DEFAULT.withTokens(16, 0), COUNTER).split(sentence.repeat(6)))
        .extracting(Chunk::text)
        .allMatch(text -> text.replace(sentence, "").isEmpty());
  }

  /** Each chunk once looked at all later words, which took hours for a long text. */
  @Test
  void cutsManyWordsThatTheTokenizerDrops() {
    String text = "\u0001 ".repeat(1 << 19);

    List<Chunk> chunks = new Chunker(DEFAULT.withTokens(16, 0), COUNTER).split(text);

    assertThat(String.join(" ", chunks.stream().map(Chunk::text).toList())).isEqualTo(text.strip());
  }

  @Test
  void coversAnyTextWithChunksThatFit() {
    List<String> parts =
        List.of(" ", "\n", "\n\n", ". ", "。", "\"", "word", "Word", "\uD83D\uDC33", "\u2029");
    for (int trial = 0; trial < 300; trial++) {
      StringBuilder text = new StringBuilder();
      for (int i = random.nextInt(120); i > 0; i--) {
        text.append(
            parts.get(random.nextInt(parts.size())).repeat(random.nextInt(30) == 0 ? 300 : 1));
      }
      int size = random.nextInt(16, 60);
      int[] points = text.codePoints().toArray();
      int covered = 0;
      for (Chunk chunk :
          new Chunker(DEFAULT.withTokens(size, random.nextInt(size / 2)), COUNTER)
              .split(text.toString())) {
        assertThat(new String(points, chunk.start(), chunk.end() - chunk.start()))
            .as("seed %d", seed)
            .isEqualTo(chunk.text())
            .isEqualTo(chunk.text().strip());
        assertThat(COUNTER.count(chunk.text())).as("seed %d", seed).isBetween(1, size);
        assertThat(chunk.end()).as("seed %d", seed).isGreaterThan(covered);
        assertThat(new String(points, covered, Math.max(0, chunk.start() - covered)))
            .as("seed %d", seed)
            .isBlank();
        covered = chunk.end();
      }
      assertThat(new String(points, covered, points.length - covered))
          .as("seed %d", seed)
          .isBlank();
    }
  }

  /** Rarely, an edit joins two groups of short paragraphs that are then cut in other places. */
  @Test
  void nearlyAlwaysMakesAtMostThreeNewChunksWhenOneParagraphOfFiftyChanges() {
    Chunker chunker = new Chunker(DEFAULT, COUNTER);
    int more = 0;
    for (int trial = 0; trial < 300; trial++) {
      int most = 2 << (trial % 3);
      List<String> paragraphs =
          new ArrayList<>(Stream.generate(() -> paragraph(most)).limit(50).toList());
      List<String> before = texts(chunker, paragraphs);
      paragraphs.set(random.nextInt(50), paragraph(most));

      List<String> after = texts(chunker, paragraphs);

      more += after.stream().filter(text -> !before.contains(text)).count() > 3 ? 1 : 0;
    }
    assertThat(more).as("seed %d", seed).isLessThanOrEqualTo(4);
  }

  private static List<String> texts(Chunker chunker, List<String> paragraphs) {
    return chunker.split(String.join("\n\n", paragraphs)).stream().map(Chunk::text).toList();
  }

  private String paragraph(int mostSentences) {
    return Stream.generate(() ->
            random
                .ints(random.nextInt(5, 25), 0, 100_000)
                .mapToObj(word -> Integer.toString(word, 36))
                .collect(Collectors.joining(" ", "The ", ".")))
        .limit(random.nextInt(1, mostSentences + 1))
        .collect(Collectors.joining(" "));
  }
}
