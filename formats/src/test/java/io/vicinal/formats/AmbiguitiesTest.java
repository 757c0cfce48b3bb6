package io.vicinal.formats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.ListType;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorRecord;
import io.vicinal.testkit.ExactDatabase;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The expected changes are those that the decoder of release 0.1.0 makes. */
class AmbiguitiesTest {
  private static final CollectionSchema SCHEMA =
      new CollectionSchema(
          IdType.STRING,
          Docs.SCHEMA.vectorFields(),
          Stream.concat(
                  Docs.SCHEMA.attributes().stream(),
                  Stream.of(new Attribute("scores", new ListType(ScalarType.FLOAT64))))
              .toList());
  private static final String IGNORE = "unknown-fields=ignore";

  record Case(String option, Message message, String id, Map<String, Object> attributes) {}

  static Stream<Case> cases() {
    String digest = "d41d8cd98f00b204e9800998ecf8427e";
    Message named =
        new Message(
            "docs",
            2,
            17,
            Docs.utf8("a"),
            Docs.utf8("{'v': [1, 2.5], 'title': '" + digest + "'}"),
            Map.of("__value_schema_id", new byte[17]));
    String update = "{'op': 'u', 'before': null, 'after': {'v': [1, 2.5], 'scores': null}}";
    return Stream.of(
        key("\"Heroes\""),
        key("{\"shop\":1,\"sku\":2}"),
        key("[1,2]"),
        key("Key(sku=k1)"),
        key("eu\u001f7"),
        row(IGNORE, "'meta': '[1]'", Map.of("meta", "\"[1]\"")),
        row(IGNORE, "'blob': 'abcd'", Map.of("blob", ByteBuffer.wrap(new byte[] {105, -73, 29}))),
        row(
            "timestamp-unit=millis",
            "'at': 1700000001",
            Map.of("at", Instant.ofEpochMilli(1_700_000_001))),
        row(
            "timestamp-unit=seconds",
            "'at': 20260301",
            Map.of("at", Instant.ofEpochSecond(20_260_301))),
        row(IGNORE, "'day': '+12026-01-01'", Map.of("day", LocalDate.of(12_026, 1, 1))),
        row(IGNORE, "'event_type': 'comment.deleted'", Map.of()),
        row(IGNORE, "'__op': 'upsert'", Map.of()),
        row(IGNORE, "'op': '+', 'before': 3", Map.of()),
        row(IGNORE, "'ID': 'other'", Map.of()),
        row(IGNORE, "'Price': 'on request'", Map.of()),
        new Case(IGNORE, named, "a", Map.of("title", digest)),
        new Case("format=debezium-json", Docs.json("{'id': 'a'}", update), "a", Map.of()));
  }

  @ParameterizedTest
  @MethodSource("cases")
  void warnsInAPipelineOfTheFirstReleaseAndRefusesInANewOne(Case given) {
    VectorRecord record = VectorRecord.of(RecordId.of(given.id()), "v", DenseVector.of(1, 2.5f));
    Mutation expected = new Mutation.Upsert(record.withAttributes(given.attributes()));

    for (MessageDecoder decoder :
        List.of(
            decoder(true, given.option()),
            decoder(false, given.option(), "ambiguous-messages=warn"))) {
      try (CapturedLog log = new CapturedLog()) {
        assertThat(decoder.decode(given.message())).isEqualTo(expected);
        assertThat(decoder.decode(given.message())).isEqualTo(expected);
        assertThat(log.lines())
            .filteredOn(line -> line.contains(Docs.PLACE + "reading an ambiguous"))
            .hasSize(1);
      }
    }
    for (MessageDecoder decoder :
        List.of(
            decoder(false, given.option()),
            decoder(true, given.option(), "ambiguous-messages=fail"))) {
      assertThatThrownBy(() -> decoder.decode(given.message())).hasMessageStartingWith(Docs.PLACE);
    }
  }

  @Test
  void stillRefusesWhatTheFirstReleaseStoredWronglyOrAnOptionForbids() {
    Docs.assertRefused(decoder(true, "timestamp-unit=seconds"), message("'at': 1772600767000"))
        .contains("millis");
    Docs.assertRefused(decoder(true, "implausible-times=fail"), message("'day': '+12026-01-01'"))
        .contains("9999");
    Docs.assertRefused(decoder(true), Docs.message(new byte[] {0, 0, 0, 7}, null))
        .contains("int32");
  }

  private static Case key(String key) {
    return new Case(IGNORE, Docs.json(key, "{'v': [1, 2.5]}"), key, Map.of());
  }

  private static Case row(String option, String fields, Map<String, Object> attributes) {
    return new Case(option, message(fields), "a", attributes);
  }

  private static Message message(String fields) {
    return Docs.json("a", "{'v': [1, 2.5], " + fields + "}");
  }

  private static MessageDecoder decoder(boolean upgraded, String... options) {
    VectorCollection collection =
        new ExactDatabase().createCollection(new CollectionSpec("docs", SCHEMA, 1));
    collection.upsert(List.of(VectorRecord.of(RecordId.of("earlier"), "v", DenseVector.of(1, 2))));
    KeyEvidence.Calls calls =
        new KeyEvidence.Calls() {
          @Override
          public <T> T call(Function<VectorCollection, T> step) {
            return step.apply(collection);
          }
        };
    return MessageFormat.of(Docs.options(options))
        .decoder(SCHEMA, KeyEvidence.in(calls, topic -> upgraded));
  }
}
