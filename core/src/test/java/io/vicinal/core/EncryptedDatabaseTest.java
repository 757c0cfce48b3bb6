package io.vicinal.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorRecord;
import io.vicinal.core.catalog.DataDirectory;
import io.vicinal.core.encryption.Encryption;
import io.vicinal.core.encryption.Secrets;
import io.vicinal.core.encryption.TestKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A database whose files say nothing to who has not the key. */
class EncryptedDatabaseTest {
  private final Path directory;

  EncryptedDatabaseTest(@TempDir Path directory) {
    this.directory = directory;
  }

  @Test
  void givesNothingAwayInAnyFile() throws IOException {
    live(TestKeys.under(1));
    assertThat(Secrets.foundIn(directory)).isEmpty();
  }

  /** That the search above would find it. */
  @Test
  void givesEverythingAwayWithoutEncryption() throws IOException {
    live(Encryption.NONE);
    Map<String, Set<String>> found = Secrets.foundIn(directory);
    assertThat(found.get("collection-1/data/segment-1/rows.arrow"))
        .containsExactlyInAnyOrder("embedding", "diagnosis", "Jane Doe", "broken heart", "vector");
    assertThat(found.get("catalog.json")).contains("patients", "diagnosis");
    assertThat(found.keySet()).anyMatch(file -> file.endsWith(".wal"));
  }

  @Test
  void keepsAddedAttributesAndGivesNothingOfThemAway() throws IOException {
    live(TestKeys.under(1));
    try (EmbeddedDatabase database = open(TestKeys.under(1))) {
      VectorCollection patients = database.addAttributes("patients", Secrets.added());
      patients.upsert(Secrets.treated(20, 25));
      patients.flush();
      patients.upsert(Secrets.treated(25, 30));
    }

    assertThat(Secrets.foundIn(directory)).isEmpty();
    List<VectorRecord> expected = new ArrayList<>(Secrets.records(0, 20));
    expected.addAll(Secrets.treated(20, 30));
    List<RecordId> ids = expected.stream().map(VectorRecord::id).toList();
    try (EmbeddedDatabase database = open(TestKeys.under(1))) {
      assertThat(database.collection("patients").get(ids, Projection.ALL)).isEqualTo(expected);
      assertThat(database.collection("patients@s").get(ids, Projection.ALL))
          .isEqualTo(Secrets.records(0, 10));
    }
  }

  @Test
  void isReadAfterTheKeyWasChangedInUse() {
    live(TestKeys.under(1));
    try (EmbeddedDatabase database = open(TestKeys.under(1))) {
      database.changeKey(TestKeys.key(2));
      database.collection("patients").upsert(Secrets.records(20, 30));
      database.collection("patients").flush();
    }
    assertThatThrownBy(() -> open(TestKeys.under(1)))
        .hasMessageContaining("under key '" + TestKeys.key(2).id() + "'");
    try (EmbeddedDatabase database = open(TestKeys.under(2))) {
      List<VectorRecord> records =
          database
              .collection("patients")
              .get(List.of(RecordId.of("Jane Doe 1"), RecordId.of("Jane Doe 29")), Projection.ALL);
      assertThat(records).hasSize(2);
    }
  }

  /** What was written under the newer key was called damaged, with the advice to drop it. */
  @Test
  void asksForTheNewerKeyWhereOldKeysWerePutBackAndLosesNothing() throws IOException {
    live(TestKeys.under(1));
    Path keys = directory.resolve(DataDirectory.KEYS_FILE);
    byte[] old = Files.readAllBytes(keys);
    Encryption both = TestKeys.under(2).insteadOf(TestKeys.key(1));
    try (EmbeddedDatabase database = open(both)) {
      database.collection("patients").upsert(Secrets.records(20, 30));
    }
    Files.write(keys, old);

    // The first opening sets the newer keys aside, where the second finds them.
    for (int opening = 0; opening < 2; opening++) {
      try (EmbeddedDatabase database = open(TestKeys.under(1))) {
        assertThatThrownBy(() -> database.collection("patients"))
            .hasMessageContaining("under key '" + TestKeys.key(2).id() + "'")
            .hasMessageNotContainingAny("drop", "damaged");
      }
    }
    for (Encryption given : List.of(both, TestKeys.under(2))) {
      try (EmbeddedDatabase database = open(given)) {
        assertThat(database.collection("patients").statistics().records()).isEqualTo(30);
      }
    }
    assertThat(directory).isDirectoryNotContaining("glob:**/keys-*-*.json");
  }

  /** With rows in a segment, in a snapshot and in the log. */
  private void live(Encryption encryption) {
    try (EmbeddedDatabase database = open(encryption)) {
      EmbeddedCollection collection = database.createCollection(Secrets.spec());
      collection.upsert(Secrets.records(0, 10));
      collection.flush();
      collection.createSnapshot("s", Optional.empty());
      collection.upsert(Secrets.records(10, 20));
    }
  }

  private EmbeddedDatabase open(Encryption encryption) {
    return EmbeddedDatabase.open(
        directory, DatabaseOptions.DEFAULT.withEncryption(encryption).withBuildThreads(1));
  }
}
