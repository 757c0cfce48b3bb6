package io.vicinal.formats;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VectorCollection;
import io.vicinal.testkit.ExactDatabase;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests both forms of the facts, and that the new one takes a single writer. */
class StoredFactTest {
  private final VectorCollection collection =
      new ExactDatabase().createCollection(CollectionSpec.of("c", Docs.SCHEMA));

  private static String writerOf020(String fact) {
    return "kafka-keys:" + UUID.nameUUIDFromBytes(fact.getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void readsAndRaisesWhatRelease020Stored() {
    collection.commit(new TransactionId(writerOf020("strays"), 3), List.of());

    assertThat(KeyEvidence.stored("strays").count(collection)).isEqualTo(3);
    assertThat(KeyEvidence.stored("strays").raise(collection, 3)).isFalse();
    assertThat(KeyEvidence.stored("strays").raise(collection, 4)).isTrue();
    assertThat(KeyEvidence.stored("strays").count(collection)).isEqualTo(4);
    assertThat(collection.lastCommitted(writerOf020("strays"))).isEqualTo(3);
  }

  @Test
  void takesWritersOfTheirOwnOnlyForFactsThatFindNoRoom() {
    for (int fact = 0; fact < 450; fact++) {
      KeyEvidence.stored("fact " + fact).raise(collection, 1);
    }

    for (int fact = 0; fact < 450; fact++) {
      assertThat(KeyEvidence.stored("fact " + fact).count(collection)).isEqualTo(1);
      assertThat(collection.lastCommitted(writerOf020("fact " + fact)))
          .isEqualTo(fact < 341 ? 0 : 1);
    }
  }
}
