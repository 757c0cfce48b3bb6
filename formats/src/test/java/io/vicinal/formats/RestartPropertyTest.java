package io.vicinal.formats;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.IdType;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VicinalException;
import io.vicinal.testkit.ExactDatabase;
import io.vicinal.testkit.Sample;
import io.vicinal.testkit.Seed;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares one decoder with a new one for each message, which shares only the collection. */
class RestartPropertyTest {
  private static final CollectionSchema SCHEMA =
      new CollectionSchema(
          IdType.STRING, Docs.SCHEMA.vectorFields(), Docs.SCHEMA.sparseFields(), List.of());
  private static final String ROW = "{'v': [1, 2], 'words': null}";
  private static final String REFUSED = "refused: ";

  static Stream<Arguments> topics() {
    String url = "https://example.org/" + "a".repeat(33);
    Schema avro = AvroWriting.schema("sku: 'string'", "v: " + AvroWriting.FLOATS);
    byte[] row = AvroWriting.bytes(AvroWriting.row(avro, url, List.of(1f, 2f)));
    String quoted = "{'id': '\\'a\\''}";
    String number = "{'id': '7.0'}";
    String delete = "{'op': 'd', 'source': {'connector': '%s'}}";
    return Stream.of(
        Arguments.of(
            Docs.options("format=debezium-json"),
            List.of(update(ROW, 1), update("null", 3), update(ROW, 5), keyChange(2), keyChange(6))),
        Arguments.of(
            Docs.options("format=debezium-json"),
            Stream.of(quoted, number)
                .flatMap(key ->
                    Stream.of(
                        Docs.json(key, delete.formatted("mongodb")),
                        Docs.json(key, delete.formatted("postgresql")),
                        Docs.json(key, null)))
                .toList()),
        Arguments.of(
            Docs.options("id-field=sku"),
            List.of(
                Docs.json(null, "{'sku': 'a', '__deleted': 'true'}"),
                Docs.json(null, "{'sku': 'a', 'v': [1, 2]}"),
                Docs.json(null, null))),
        Arguments.of(
            Docs.options("format=avro", "avro-schema=" + avro, "ignore-fields=sku"),
            List.of(
                Docs.json(url, null), Docs.json("b", null), Docs.message(Docs.utf8(url), row))));
  }

  @ParameterizedTest
  @MethodSource("topics")
  void aRestartBeforeEachMessageChangesNothing(Map<String, String> options, List<Message> kinds) {
    long seed = Seed.ofRun().value();
    Random random = new Random(seed);
    MessageFormat format = MessageFormat.of(options);
    List<String> all = new ArrayList<>();
    for (int trial = 0; trial < Sample.of(15, 50); trial++) {
      MessageDecoder running = decoder(format, collection());
      VectorCollection shared = collection();
      List<Message> stream = random.ints(8, 0, kinds.size()).mapToObj(kinds::get).toList();
      List<String> expected = stream.stream().map(each -> outcome(running, each)).toList();

      assertThat(stream.stream().map(each -> outcome(decoder(format, shared), each)))
          .as("-Dvicinal.seed=%d", seed)
          .containsExactlyElementsOf(expected);
      all.addAll(expected);
    }
    assertThat(all)
        .anyMatch(each -> each.startsWith(REFUSED) || each.equals(Optional.empty().toString()))
        .anyMatch(each -> !each.startsWith(REFUSED));
  }

  @Test
  void keyChangesAreInDoubtOnceTheirTableHasStoppedLoggingWholeRows() {
    MessageFormat format = MessageFormat.of(Docs.options("format=debezium-json"));
    VectorCollection shared = collection();
    outcome(decoder(format, shared), update(ROW, 10));
    outcome(decoder(format, shared), update("null", 20));

    assertThat(Stream.of(5, 15, 25).map(time -> outcome(decoder(format, shared), keyChange(time))))
        .map(each -> each.contains("null in 'words'"))
        .containsExactly(false, false, true);
    outcome(decoder(format, shared), update(ROW, 30));
    assertThat(Stream.of(25, 35).map(time -> outcome(decoder(format, shared), keyChange(time))))
        .map(each -> each.contains("null in 'words'"))
        .containsExactly(true, false);
  }

  private static Message update(String before, int time) {
    return Docs.json("{'id': 'a'}", event("u", before, time));
  }

  private static Message keyChange(int time) {
    Map<String, byte[]> headers = Map.of("__debezium.oldkey", Docs.utf8("Struct{id=a}"));
    return new Message(
        "docs", 2, 17, Docs.utf8("{'id': 'b'}"), Docs.utf8(event("c", null, time)), headers);
  }

  private static String event(String op, @Nullable String before, int time) {
    return "{'op': '%s', 'before': %s, 'after': %s, 'source': {'ts_ms': %d}}"
        .formatted(op, before, ROW, time);
  }

  private static String outcome(MessageDecoder decoder, Message message) {
    try {
      return decoder.read(message).toString();
    } catch (VicinalException e) {
      return REFUSED + e.getMessage();
    }
  }

  private static VectorCollection collection() {
    return new ExactDatabase().createCollection(CollectionSpec.of("c", SCHEMA));
  }

  private static MessageDecoder decoder(MessageFormat format, VectorCollection collection) {
    KeyEvidence.Calls calls =
        new KeyEvidence.Calls() {
          @Override
          public <T> T call(Function<VectorCollection, T> step) {
            return step.apply(collection);
          }
        };
    return format.decoder(SCHEMA, KeyEvidence.in(calls));
  }
}
