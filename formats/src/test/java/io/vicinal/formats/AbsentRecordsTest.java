package io.vicinal.formats;

import static io.vicinal.formats.Docs.assertRefused;
import static io.vicinal.formats.Docs.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.Expiry;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.Projection;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.formats.mapping.UnavailableValue;
import io.vicinal.testkit.ExactDatabase;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class AbsentRecordsTest {
  private static final String PAST = "2001-01-01T00:00:00Z";
  private static final String FUTURE = "2099-01-01T00:00:00Z";
  private static final CollectionSchema LASTING =
      CollectionSchema.ofTable(
          List.of(
              new Attribute("nr", ScalarType.INT64),
              new Attribute("scan", ScalarType.STRING),
              new Attribute("seen", ScalarType.TIMESTAMP),
              VectorField.of("v", 2, Metric.DOT)),
          List.of("nr"));
  private static final CollectionSchema EXPIRING =
      new Expiry("seen", Duration.ofDays(30)).applyTo(LASTING);

  private final CapturedLog log = new CapturedLog();

  @AfterEach
  void stopCapturing() {
    log.close();
  }

  @Test
  void refusesTheRenewalOfARecordThatIsGoneAndWarnsOfItOnRequest() {
    assertRefused(new Reader(EXPIRING).decoder, update(FUTURE))
        .contains("record 7", "REPLICA IDENTITY FULL", "'absent-records' to be 'warn'");

    assertThat(new Reader(EXPIRING, "warn").decoder.decode(update(FUTURE)))
        .isInstanceOf(Mutation.Patch.class);
    assertThat(log.lines()).singleElement().asString().contains(Docs.PLACE, "record 7");
  }

  @Test
  void takesARecordForGoneFromItsDeadlineOnOnceItsTransactionIsSealed() {
    Reader reader = new Reader(EXPIRING);
    Mutation expired = reader.decoder.decode(insert(7, PAST));

    reader.evidence.sealed();
    assertRefused(reader.decoder, update(FUTURE)).contains("has expired");
    reader.commit(expired);
    assertRefused(reader.decoder, update(FUTURE)).contains("has expired");
  }

  @Test
  void passesARenewalInTheTransactionThatLetsItsRecordExpire() {
    Reader reader = new Reader(EXPIRING, "fail");

    reader.commit(reader.decoder.decode(insert(7, PAST)), reader.decoder.decode(update(FUTURE)));
    reader.commit(reader.decoder.decode(update(PAST)), reader.decoder.decode(update(FUTURE)));

    assertThat(reader.collection.get(List.of(Docs.ID), Projection.ALL))
        .singleElement()
        .satisfies(record -> assertThat(record.attributes()).containsEntry("scan", "page"));
    assertThat(log.lines()).isEmpty();
  }

  @Test
  void anAtLeastOnceReaderRefusesOnlyARenewalThatItDoesNotRepeat() {
    Reader reader = new Reader(EXPIRING).atLeastOnce();
    reader.commit(reader.decoder.decode(at(1, insert(7, FUTURE))));
    reader.commit(reader.decoder.decode(at(2, update(FUTURE))), new Mutation.Delete(Docs.ID));

    Reader restarted = reader.restored();

    assertThat(restarted.decoder.decode(at(2, update(FUTURE)))).isInstanceOf(Mutation.Patch.class);
    assertThat(log.lines()).singleElement().asString().contains("record 7");
    assertRefused(restarted.decoder, update(FUTURE)).contains("REPLICA IDENTITY FULL");
  }

  @Test
  void refusesARepeatedRenewalOfARecordThatTheReplayHasLetExpire() {
    Reader reader = new Reader(EXPIRING).atLeastOnce();
    reader.renewAnotherRecordAt(20);
    Reader restarted = reader.restored();

    restarted.decoder.decode(at(1, insert(7, PAST)));
    restarted.evidence.beforeBatch();
    restarted.evidence.checkpointed();

    assertRefused(restarted.decoder, update(FUTURE)).contains("has expired");
    assertRefused(restarted.restored().decoder, update(FUTURE)).contains("has expired");
  }

  @Test
  void refusesARenewalInANewJobThatWasRestoredBeforeItsFirstMessage() {
    Reader idle = new Reader(EXPIRING).atLeastOnce();
    idle.evidence.checkpointed();

    assertRefused(idle.restored().decoder, update(FUTURE)).contains("record 7");
  }

  @Test
  void onlyWarnsInTheFirstRunFromACheckpointWithoutOffsets() {
    Reader upgraded = new Reader(EXPIRING).restored();

    upgraded.commit(upgraded.decoder.decode(at(2, update(FUTURE))));

    assertThat(log.lines()).singleElement().asString().contains("record 7");
    assertRefused(upgraded.restored().decoder, update(FUTURE)).contains("record 7");
  }

  @Test
  void aRestartRepeatsADeadLetterUntilACheckpointHasMadeItDurable() {
    Reader reader = new Reader(EXPIRING).atLeastOnce();
    reader.evidence.checkpointed();
    assertRefused(reader.decoder, update(FUTURE)).contains("record 7");

    reader.renewAnotherRecordAt(20);
    assertRefused(reader.restored().decoder, update(FUTURE)).contains("record 7");

    reader.evidence.checkpointed();
    reader.renewAnotherRecordAt(30);
    assertThat(reader.restored().decoder.decode(update(FUTURE))).isInstanceOf(Mutation.Patch.class);
  }

  @Test
  void anAtLeastOnceReaderWritesARenewalInTheBatchOfItsExpiredRecord() {
    Reader reader = new Reader(EXPIRING).atLeastOnce();

    reader.commit(reader.decoder.decode(insert(7, PAST)), reader.decoder.decode(update(FUTURE)));

    assertThat(reader.collection.get(List.of(Docs.ID), Projection.ALL))
        .singleElement()
        .satisfies(record -> assertThat(record.attributes()).containsEntry("scan", "page"));
  }

  @Test
  void remembersARecordBehindTheOffsetsOfACommit() {
    Reader reader = new Reader(EXPIRING, "fail");
    Message insert = insert(7, FUTURE);
    reader.decoder.decode(insert);

    reader.evidence.committed(insert.topic(), insert.partition(), insert.offset());

    assertThat(reader.decoder.decode(update(FUTURE))).isInstanceOf(Mutation.Patch.class);
  }

  @Test
  void passesAnUpdateOfALiveRecordAndOneThatLeavesItsRecordExpired() {
    Reader reader = new Reader(EXPIRING, "fail");

    reader.decoder.decode(update(PAST));
    reader.commit(reader.decoder.decode(insert(7, FUTURE)), reader.decoder.decode(update(FUTURE)));
    reader.commit(reader.decoder.decode(update(FUTURE)));

    assertThat(log.lines()).isEmpty();
  }

  @Test
  void onlyWarnsWithoutAnExpirySinceTheUpdateMayBeADuplicate() {
    Reader reader = new Reader(LASTING);
    reader.commit(reader.decoder.decode(insert(7, PAST)), new Mutation.Delete(Docs.ID));

    reader.decoder.decode(update(PAST));

    assertThat(log.lines()).singleElement().asString().contains("REPLICA IDENTITY FULL");
    assertRefused(new Reader(LASTING, "fail").decoder, update(PAST)).contains("is absent");
    log.clear();
    new Reader(LASTING, "ignore").decoder.decode(update(PAST));
    assertThat(log.lines()).isEmpty();
  }

  @Test
  @Tag("slow") // It decodes over 50,000 messages to fill the memory of pending records.
  void refusesNoUpdateOfARecordThatItMayHaveForgotten() {
    Reader reader = new Reader(EXPIRING);
    for (int nr = 7; nr <= 7 + PendingRecords.LIMIT; nr++) {
      reader.decoder.decode(insert(nr, FUTURE));
    }

    reader.decoder.decode(update(FUTURE));

    assertThat(log.lines()).singleElement().asString().contains("unless it waits for its commit");
    assertThat(reader.evidence.awaitsCommits()).isTrue();

    reader.evidence.committedThrough(reader.evidence.sealed());
    assertRefused(reader.decoder, update(FUTURE)).contains("has expired or is absent");
  }

  private static Message at(long offset, Message message) {
    return new Message(
        message.topic(), message.partition(), offset, message.key(), message.value());
  }

  private static Message insert(int nr, String seen) {
    return event("c", nr, "page", seen);
  }

  private static Message update(String seen) {
    return event("u", 7, UnavailableValue.DEFAULT, seen);
  }

  private static Message event(String op, int nr, String scan, String seen) {
    return json(
        "{'nr': " + nr + "}",
        "{'op': '%s', 'after': {'v': [1, 2], 'scan': '%s', 'seen': '%s'}}"
            .formatted(op, scan, seen));
  }

  /** A decoder for a new collection. */
  private static final class Reader implements KeyEvidence.Calls {
    final MessageDecoder decoder;
    private final MessageFormat format;
    private final VectorCollection collection;
    private final KeyEvidence evidence = KeyEvidence.in(this);

    Reader(CollectionSchema schema, String... absentRecords) {
      var options = Docs.options("format=debezium-json");
      List.of(absentRecords).forEach(choice -> options.put("absent-records", choice));
      this.collection = new ExactDatabase().createCollection(CollectionSpec.of("c", schema));
      this.format = MessageFormat.of(options);
      this.decoder = format.decoder(schema, evidence);
    }

    private Reader(Reader other) {
      evidence.useAtLeastOnce();
      this.collection = other.collection;
      this.format = other.format;
      this.decoder = format.decoder(collection.schema(), evidence);
    }

    /** Starts an at-least-once reader of the same collection. */
    Reader atLeastOnce() {
      return new Reader(this);
    }

    /** Starts such a reader from a checkpoint. */
    Reader restored() {
      Reader next = atLeastOnce();
      next.evidence.restored();
      return next;
    }

    void renewAnotherRecordAt(long offset) {
      commit(
          decoder.decode(at(offset - 1, insert(8, FUTURE))),
          decoder.decode(at(offset, event("u", 8, UnavailableValue.DEFAULT, FUTURE))));
    }

    @Override
    public <T> T call(Function<VectorCollection, T> step) {
      return step.apply(collection);
    }

    void commit(Mutation... changes) {
      evidence.beforeBatch();
      collection.write(List.of(changes));
      evidence.committed("docs", 2, 18);
    }
  }
}
