package io.vicinal.kafka.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.embedding.SentenceEmbedder;
import io.vicinal.kafka.Books;
import io.vicinal.kafka.Platform;
import io.vicinal.kafka.Texts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Prints the rate of {@code --embed} as a share of the bare embedder's: the median of three pairs
 * of runs on the same texts, in alternating order, after one pair that warms up.
 *
 * <p>The embedder gets all texts in one call. The command runs with its defaults, and is timed from
 * the commit of the producer's transaction until the collection has the last offset. Broker and
 * node use the same processors.
 */
@Tag("slow") // A measurement.
@ExtendWith(Platform.Shared.class)
class EmbeddingRateTest {
  private static final int PAIRS = 3;
  private static final int TEXTS = 1500;
  private static final int LEAST_WORDS = 10;
  private static final int MOST_WORDS = 60;

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void embedsEveryMessageAndPrintsItsRate(Platform platform) throws IOException {
    Books books = Texts.books(platform, Texts.MEANING);
    List<String> words = words();
    Random random = new Random(1);
    List<Double> shares = new ArrayList<>();
    int threads = Runtime.getRuntime().availableProcessors();
    try (SentenceEmbedder bare = SentenceEmbedder.open(SentenceEmbedder.BUILT_IN, threads);
        RunningCommand command = RunningCommand.on(books, "--embed=title=meaning");
        Producer<String, String> producer = platform.producer(Map.of("transactional.id", "rate"))) {
      producer.initTransactions();
      for (int pair = 0; pair <= PAIRS; pair++) {
        List<String> texts = Stream.generate(() -> text(words, random)).limit(TEXTS).toList();
        double before = pair % 2 == 0 ? rate(() -> bare.embedAll(texts)) : 0;
        double ingest = ingest(books, producer, texts, pair);
        double alone = pair % 2 == 0 ? before : rate(() -> bare.embedAll(texts));
        System.out.printf("pair %d: embedder %.0f/s, ingest %.0f/s%n", pair, alone, ingest);
        shares.add(ingest / alone);
      }
      assertThat(command.err()).isEmpty();
    }
    List<Double> sorted = shares.stream().skip(1).sorted().toList();
    System.out.printf("share of the embedder's rate: %.3f of %s%n", sorted.get(PAIRS / 2), sorted);

    assertThat(books.records().values())
        .hasSize((PAIRS + 1) * TEXTS)
        .allMatch(record -> record.vectors().containsKey("meaning"));
    platform.dropCollections();
  }

  private static double ingest(
      Books books, Producer<String, String> producer, List<String> texts, int pair) {
    producer.beginTransaction();
    for (int i = 0; i < texts.size(); i++) {
      String value = "{\"title\": \"" + texts.get(i) + "\"}";
      var unused = producer.send(new ProducerRecord<>(books.name(), pair + "-" + i, value));
    }
    producer.flush();
    // Each earlier transaction has left a marker.
    long end = (pair + 1L) * TEXTS + pair;
    return rate(() -> {
      producer.commitTransaction();
      Books.eventually()
          .pollInterval(Duration.ofMillis(100))
          .until(() -> books.stored(RunningCommand.group(books), 0) >= end);
    });
  }

  private static double rate(Runnable work) {
    long start = System.nanoTime();
    work.run();
    return TEXTS * 1e9 / (System.nanoTime() - start);
  }

  /** English that every checkout has, and that does not change. */
  private static List<String> words() throws IOException {
    String licence = Files.readString(Path.of("../LICENSE"));
    return Pattern.compile("[A-Za-z]+").matcher(licence).results().map(MatchResult::group).toList();
  }

  private static String text(List<String> words, Random random) {
    int start = random.nextInt(words.size() - MOST_WORDS);
    // The number keeps texts distinct: the command embeds equal ones once.
    return random.nextInt(1_000_000)
        + " "
        + String.join(
            " ", words.subList(start, start + random.nextInt(LEAST_WORDS, MOST_WORDS + 1)));
  }
}
