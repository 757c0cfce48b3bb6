package io.vicinal.flink;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Condition;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.IdType;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.client.MutationSize;
import io.vicinal.flink.connection.Patience;
import io.vicinal.flink.kafka.KafkaMessages;
import io.vicinal.formats.Message;
import io.vicinal.formats.MessageFormat;
import io.vicinal.formats.mapping.UnavailableValue;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** What is refused before it is sent, and what is waited for. */
final class ConversionTest {
  private static final CollectionSchema SCHEMA =
      new CollectionSchema(
          IdType.INT64,
          KeyedChanges.SCHEMA.vectorFields(),
          List.of(new Attribute("text", ScalarType.STRING)));
  private static final VectorRecord RECORD =
      VectorRecord.of(RecordId.of(7), "v", DenseVector.of(1, 1));

  private static Mutation convert(MutationConverter<Long> converter) throws InterruptedException {
    return new Stall(Patience.DEFAULT).call(() -> conversion(converter).convert(1L)).orElseThrow();
  }

  private static <T> Conversion<T> conversion(MutationConverter<T> converter) {
    return new Conversion<>(
        converter,
        SCHEMA,
        FakeNode.noDocuments(SCHEMA),
        new UnavailableValue(UnavailableValue.DEFAULT));
  }

  @Test
  void namesTheMessageOfARecordThatIsTooLarge() {
    MutationConverter<Message> converter = KafkaMessages.converter(MessageFormat.of(Map.of()));
    converter.open(SCHEMA);
    String value = "{\"id\": 7, \"v\": [1, 1], \"text\": \"" + "x".repeat(32 << 20) + "\"}";
    Message huge = new Message("docs", 2, 17, null, value.getBytes(StandardCharsets.UTF_8));

    assertThatThrownBy(() -> conversion(converter).convert(huge))
        .hasMessageStartingWith("topic docs, partition 2, offset 17: ");
  }

  @Test
  void tellsForHowLongItHasWaitedForAService() throws Exception {
    AtomicBoolean away = new AtomicBoolean(true);
    MutationConverter<Long> converter =
        element -> {
          if (away.get()) {
            throw new VicinalException(ErrorCode.UNAVAILABLE, "the registry is away");
          }
          return new Mutation.Upsert(RECORD);
        };
    Stall stall = new Stall(Patience.DEFAULT);
    FutureTask<?> converted =
        new FutureTask<>(() -> stall.call(() -> conversion(converter).convert(1L)));
    new Thread(converted).start();

    Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> stall.millis() > 0);
    away.set(false);
    converted.get();

    assertThat(stall.millis()).isZero();
  }

  @Test
  void refusesARecordThatNoNodeWouldReceive() {
    VectorRecord huge = RECORD.withAttributes(Map.of("text", "x".repeat(32 << 20)));

    assertThatThrownBy(() -> convert(n -> new Mutation.Patch(huge)))
        .hasMessageMatching("record 7 has \\d+ bytes; expected at most 33554432");
  }

  @Test
  void refusesConditionsAndPatchesThatDoNotFit() {
    assertThatThrownBy(() -> convert(n -> new Mutation.Upsert(RECORD, Condition.ABSENT)))
        .hasMessageContaining("record 7 has a condition");
    assertThatThrownBy(
            () -> convert(n -> new Mutation.Patch(RECORD.withAttributes(Map.of("x", 1)))))
        .hasMessageContaining("'x'");
  }

  @Test
  void refusesADeleteByAnIdOfTheOtherType() {
    assertThatThrownBy(() -> convert(n -> new Mutation.Delete(RecordId.of("one"))))
        .hasMessage("id one is STRING; expected INT64");
  }

  @Test
  void measuresTextInUtf8() {
    for (String text : List.of("plain", "Grüße", "語彙", "𝒗ector", "")) {
      VectorRecord record =
          new VectorRecord(
              RecordId.of(1), Map.of("b", DenseVector.of(1)), Map.of("tags", List.of(text, text)));
      long rest = 1 + Long.BYTES + Float.BYTES;
      assertThat(MutationSize.of(new Mutation.Upsert(record)))
          .as(text)
          .isEqualTo(rest + 2L * text.getBytes(StandardCharsets.UTF_8).length);
    }
    ByteBuffer bytes = ByteBuffer.allocate(10).position(3);
    VectorRecord record = new VectorRecord(RecordId.of("ä"), Map.of(), Map.of("x", bytes));
    assertThat(MutationSize.of(new Mutation.Upsert(record))).isEqualTo(1 + 2 + 7);
  }

  @Test
  void waitsForAServiceOfTheConverter() throws InterruptedException {
    AtomicInteger attempts = new AtomicInteger();

    Mutation mutation =
        convert(n -> {
          if (attempts.incrementAndGet() < 3) {
            throw FakeNode.away();
          }
          return new Mutation.Upsert(RECORD);
        });

    assertThat(mutation).isEqualTo(new Mutation.Upsert(RECORD));
  }
}
