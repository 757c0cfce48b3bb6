package io.vicinal.formats;

import static io.vicinal.formats.Docs.ID;
import static io.vicinal.formats.Docs.RECORD;
import static io.vicinal.formats.Docs.assertRefused;
import static io.vicinal.formats.Docs.upsert;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Condition;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.IdType;
import io.vicinal.api.ListType;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SparseVector;
import io.vicinal.api.VectorRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Messages that Debezium 3.7.1 and Kafka's JsonConverter made of PostgreSQL 18 with pgvector 0.8,
 * whose tables had the default replica identity. A file has key and value as they came, a line
 * each.
 */
class RealDebeziumTest {
  private static final Path MESSAGES = Path.of("src/test/resources/debezium-3.7.1");
  private static final MessageFormat IGNORING =
      MessageFormat.of(Docs.options("format=debezium-json", "unknown-fields=ignore"));

  private final MessageDecoder decoder = Docs.decoder("format=debezium-json");

  @Test
  void readsARowOfTheSnapshot() throws IOException {
    SparseVector words = SparseVector.of(new int[] {1, 9}, new float[] {0.25f, 0.5f});
    Map<String, Object> attributes =
        Map.ofEntries(
            entry("flag", true),
            entry("small", 1),
            entry("big", 9007199254740993L),
            entry("single", 1.5f),
            entry("price", 12.34),
            entry("title", "Größe"),
            entry("day", LocalDate.parse("2026-11-24")),
            entry("at", Instant.parse("2026-11-24T12:00:00.123456Z")),
            entry("blob", ByteBuffer.wrap(new byte[] {1, 2})),
            entry("meta", "{\"a\": [1]}"),
            entry("tags", List.of("a", "b")),
            entry("counts", List.of(1L, 2L)));

    assertThat(decoder.decode(message("read")))
        .isEqualTo(
            new Mutation.Upsert(
                RECORD.withSparseVectors(Map.of("words", words)).withAttributes(attributes)));
  }

  /** The update set "small" to null, and the converter has sent the column's default. */
  @Test
  void readsAnUpdateToNullsAndValuesBelowZero() throws IOException {
    CollectionSchema dense =
        new CollectionSchema(IdType.INT64, Docs.SCHEMA.vectorFields(), Docs.SCHEMA.attributes());
    Instant at = Instant.parse("1969-12-31T23:59:59.5Z");

    assertThat(IGNORING.decoder(dense).decode(message("update")))
        .isEqualTo(upsert(Map.of("small", 5, "price", -0.01, "at", at, "tags", List.of())));
  }

  @Test
  void deletesARow() throws IOException {
    assertThat(List.of(message("delete"), message("tombstone")))
        .extracting(decoder::decode)
        .containsOnly(new Mutation.Delete(ID));
  }

  @Test
  void stopsAtATruncateUnlessAnOptionSaysWhatItDoes() throws IOException {
    Message truncate = message("truncate");
    TruncatedTable stop = catchThrowableOfType(TruncatedTable.class, () -> decoder.read(truncate));
    List<MessageDecoder> advised =
        Advice.in(String.valueOf(stop.getMessage())).stream()
            .map(advice -> advice.appliedTo(Docs.options("format=debezium-json")))
            .map(options -> MessageFormat.of(options).decoder(Docs.SCHEMA))
            .toList();

    assertThat(stop.code()).isEqualTo(ErrorCode.INVALID_CONFIGURATION);
    assertThat(stop.isToBeApplied()).isFalse();
    Message alone = new Message("docs", 0, 17, null, truncate.value());
    assertThat(catchThrowableOfType(TruncatedTable.class, () -> advised.get(0).read(alone)))
        .matches(TruncatedTable::isToBeApplied);
    assertThatThrownBy(() -> advised.get(0).read(message("read")))
        .hasMessageContaining("the topic has several partitions");
    assertThat(advised.get(1).read(truncate)).isEmpty();
  }

  /** An array of numeric without a scale was refused. The vector is a real[], the id a uuid. */
  @Test
  void readsArraysOfDecimalsAndTimestamps() throws IOException {
    ListType numbers = new ListType(ScalarType.FLOAT64);
    ListType instants = new ListType(ScalarType.TIMESTAMP);
    CollectionSchema schema =
        new CollectionSchema(
            IdType.STRING,
            Docs.SCHEMA.vectorFields(),
            List.of(
                new Attribute("prices", numbers),
                new Attribute("nums", numbers),
                new Attribute("ats", instants),
                new Attribute("atzs", instants)));
    RecordId id = RecordId.of("00000000-0000-0000-0000-000000000001");
    Map<String, Object> attributes =
        Map.of(
            "prices", List.of(1.25),
            "nums", List.of(1.25, 100.0),
            "ats", List.of(Instant.parse("2026-11-24T12:00:00Z")),
            "atzs", List.of(Instant.parse("2026-11-24T12:00:00+01:00")));

    assertThat(IGNORING.decoder(schema).decode(message("arrays")))
        .isEqualTo(
            new Mutation.Upsert(
                VectorRecord.of(id, "v", DenseVector.of(0.1f, 0.2f)).withAttributes(attributes)));
  }

  @Test
  void leavesLargeValuesAloneThatAnUpdateLacks() throws IOException {
    VectorRecord changes = RECORD.withAttributes(Map.of("small", 2));

    assertThat(IGNORING.decoder(Docs.SCHEMA).decode(message("unchanged-values")))
        .isEqualTo(new Mutation.Patch(changes, Set.of(), Condition.NONE));
  }

  /** The record lost its sparse vector without a word. */
  @Test
  void refusesAnUpdateThatLacksALargeVectorAndSaysWhatHelps() throws IOException {
    assertRefused(decoder, message("unchanged-vector")).contains("'v'", "REPLICA IDENTITY FULL");
    assertRefused(decoder, message("unchanged-sparse-vector"))
        .contains("'words'", "REPLICA IDENTITY FULL");
  }

  private static Message message(String name) throws IOException {
    List<String> lines = Files.readAllLines(MESSAGES.resolve(name + ".jsonl"));
    return Docs.message(bytes(lines.get(0)), bytes(lines.get(1)));
  }

  private static byte @Nullable [] bytes(String line) {
    return line.equals("null") ? null : line.getBytes(UTF_8);
  }
}
