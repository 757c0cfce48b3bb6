package io.vicinal.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.TypeText;
import io.vicinal.api.VectorRecord;
import io.vicinal.kafka.cli.RunningCommand;
import io.vicinal.testkit.FullRunSource;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes the columns of a collection under a reader whose producers follow late. */
@ExtendWith(Platform.Shared.class)
class SchemaChoiceTest {
  private final Platform platform;
  private final Books books;
  private int published;

  SchemaChoiceTest(Platform platform) {
    this.platform = platform;
    this.books = platform.books(1);
  }

  @AfterEach
  void cleanUp() {
    platform.dropCollections();
  }

  private RunningCommand start(String unknownFields) {
    return RunningCommand.on(books, "--group=g", "--format-option=unknown-fields=" + unknownFields);
  }

  private void alter(SchemaChange... changes) {
    platform.database().updateSchema(books.name(), List.of(changes));
  }

  /** Single quotes stand for double ones. */
  private void publish(String fields) {
    books.publish(0, "k" + published++, "{" + fields.replace('\'', '"') + "}");
  }

  private Collection<Map<String, Object>> stored(RunningCommand reader) {
    Books.eventually().until(() -> reader.hasEnded() || books.stored("g", 0) == published);
    assertThat(reader.hasEnded() ? reader.err() : "").isEmpty();
    return books.records().values().stream().map(VectorRecord::attributes).toList();
  }

  @ParameterizedTest
  @ValueSource(strings = "fail")
  @FullRunSource("ignore")
  void formerAndPresentNamesReachTheSameColumn(String unknownFields) {
    try (RunningCommand reader = start(unknownFields)) {
      publish("'embedding': [1, 2], 'title': 'a', 'pages': 1");
      assertThat(stored(reader)).hasSize(1);
      alter(
          new SchemaChange.Rename("title", "name"),
          new SchemaChange.Widen("pages", ScalarType.INT64));
      publish("'embedding': [1, 2], 'title': 'b', 'pages': 2");
      publish("'embedding': [1, 2], 'name': 'c', 'pages': 4294967296");
      assertThat(stored(reader))
          .containsExactly(
              Map.of("name", "a", "pages", 1L),
              Map.of("name", "b", "pages", 2L),
              Map.of("name", "c", "pages", 1L << 32));

      alter(new SchemaChange.Drop("pages"));
      alter(new SchemaChange.Add(new Attribute("r", TypeText.parse("list<struct<x: int32>>"))));
      publish("'embedding': [1, 2], 'name': 'd', 'pages': 4");
      publish("'embedding': [1, 2], 'pages': 5, 'r': [{'x': 5}]");
      assertThat(stored(reader)).hasSize(5);
    }
    alter(new SchemaChange.Rename(List.of("r", "x"), "y"));
    alter(new SchemaChange.Rename("embedding", "v"));
    publish("'embedding': [1, 2], 'title': 'f'");
    publish("'embedding': [1, 2], 'r': [{'x': 6}]");
    publish("'v': [1, 2], 'r': [{'y': 7}]");
    try (RunningCommand reader = start(unknownFields)) {
      assertThat(stored(reader))
          .containsExactly(
              Map.of("name", "a"),
              Map.of("name", "b"),
              Map.of("name", "c"),
              Map.of("name", "d"),
              Map.of("r", List.of(Map.of("y", 5))),
              Map.of("name", "f"),
              Map.of("r", List.of(Map.of("y", 6))),
              Map.of("r", List.of(Map.of("y", 7))));
    }
  }

  @Test
  void aFormerNameBesideALaterColumnIsRefusedUntilItIsMapped() {
    alter(new SchemaChange.Rename("title", "name"));
    alter(new SchemaChange.Add(new Attribute("isbn", ScalarType.STRING)));
    publish("'embedding': [1, 2], 'title': 'a', 'isbn': '1'");

    try (RunningCommand reader = start("ignore")) {
      Books.eventually().until(reader::hasEnded);
      assertThat(reader.err()).contains("offset 0: field 'title'", "Set rename.title");
    }
    try (RunningCommand reader =
        RunningCommand.on(books, "--group=g", "--format-option=rename.title=name")) {
      assertThat(stored(reader)).containsExactly(Map.of("name", "a", "isbn", "1"));
    }
  }

  @Test
  void anAttributeThatWasDroppedAmongOtherChangesIsLeftOut() {
    alter(new SchemaChange.Drop("pages"), new SchemaChange.Rename("title", "name"));
    publish("'embedding': [1, 2], 'name': 'a', 'pages': 1");

    try (RunningCommand reader = start("fail")) {
      assertThat(stored(reader)).containsExactly(Map.of("name", "a"));
    }
  }

  @Test
  void aColumnThatTookTheNameOfADroppedOneIsNotTakenForDropped() {
    alter(
        new SchemaChange.Add(new Attribute("a", ScalarType.STRING)),
        new SchemaChange.Add(new Attribute("b", ScalarType.STRING)));
    alter(new SchemaChange.Drop("b"), new SchemaChange.Rename("a", "b"));
    alter(new SchemaChange.Add(new Attribute("isbn", ScalarType.STRING)));
    publish("'embedding': [1, 2], 'a': 'kept', 'isbn': '1'");

    try (RunningCommand reader = start("ignore")) {
      Books.eventually().until(reader::hasEnded);
      assertThat(reader.err()).contains("offset 0: field 'a'");
    }
  }

  @Test
  @Tag("slow") // formerAndPresentNamesReachTheSameColumn also reads former names.
  void aDeleteKeepsItsVersionUnderTheFormerNameOfTheVersionColumn() {
    CollectionSchema schema =
        books
            .collection()
            .schema()
            .withVersionField("pages")
            .withTombstoneRetention(Duration.ofDays(1));
    Books versioned = platform.books(books.name() + "-versioned", 1, schema);
    platform
        .database()
        .updateSchema(versioned.name(), List.of(new SchemaChange.Rename("pages", "edition")));
    versioned.publish(0, "k", "{\"embedding\": [1, 2], \"pages\": 5}");
    versioned.publish(0, "k", "{\"pages\": 3, \"__deleted\": true}");

    try (RunningCommand reader = RunningCommand.on(versioned, "--group=g")) {
      Books.eventually().until(() -> reader.hasEnded() || versioned.stored("g", 0) == 2);
      assertThat(reader.hasEnded() ? reader.err() : "").isEmpty();
    }
    assertThat(versioned.records().values())
        .map(VectorRecord::attributes)
        .containsExactly(Map.of("edition", 5));
  }
}
