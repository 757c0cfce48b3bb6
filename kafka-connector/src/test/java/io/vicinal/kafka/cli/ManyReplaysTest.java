package io.vicinal.kafka.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.filter.FilterParser;
import io.vicinal.kafka.Books;
import io.vicinal.kafka.Platform;
import io.vicinal.testkit.Sample;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(Platform.Shared.class)
@Tag("slow") // It claims and commits 25,600 partitions.
class ManyReplaysTest {
  private static final int PARTITIONS = 256;

  /** The sixteenth group exceeds the initial limit of writers. */
  private static final int REPLAYS = Sample.of(17, 100);

  @AfterEach
  void cleanUp(Platform platform) {
    platform.dropCollections();
  }

  @Test
  @Timeout(value = 60, unit = TimeUnit.MINUTES)
  void eachNewGroupLoadsTheWholeTopic(Platform platform) {
    Books books = platform.books(PARTITIONS);
    for (int partition = 0; partition < PARTITIONS; partition++) {
      books.publish(partition, "book-" + partition, Books.json("first"));
    }

    for (int replay = 0; replay < REPLAYS; replay++) {
      try (var command = RunningCommand.on(books, "--group=replay-" + replay, "--until-end")) {
        assertThat(command.status()).as(command.err()).isZero();
      }
      assertThat(books.titles()).hasSize(PARTITIONS);
      books.collection().deleteWhere(FilterParser.parse("title = 'first'"));
    }

    platform.withoutNode(() -> {});
    assertThat(books.collection().shards().get(0).contents().writers())
        .hasSizeGreaterThan(REPLAYS * PARTITIONS)
        .containsEntry(books.writer("replay-0", 0), 1L);
  }
}
