package io.vicinal.core.shared;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.core.io.FileChecksum;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.log.LogPosition;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class SharedLedgerTest {
  private static final SharedSegment FIRST = segment(1);
  private static final SharedSegment SECOND = segment(2);

  private SharedLedger ledger = SharedLedger.NONE;
  private long entry;

  @Test
  void aPublicationReplacesTheSegmentsThatItRetires() {
    publish(FIRST);
    apply(1, new LedgerChange.Begin(SECOND.job()));

    apply(1, new LedgerChange.Publish(SECOND, List.of(FIRST.job())));

    assertThat(ledger.segments()).containsExactly(SECOND);
    assertThat(ledger.job()).isEmpty();
  }

  @Test
  void aJobOfAnEarlierTermNeitherPublishesNorRetires() {
    publish(FIRST);
    apply(1, new LedgerChange.Begin(SECOND.job()));

    apply(2, new LedgerChange.Publish(SECOND, List.of(FIRST.job())));

    assertThat(ledger.segments()).containsExactly(FIRST);
  }

  @Test
  void aJobThatWasClosedPublishesNothing() {
    apply(1, new LedgerChange.Begin(FIRST.job()));
    apply(1, new LedgerChange.Begin(SECOND.job()));
    apply(1, new LedgerChange.Publish(FIRST, List.of()));
    apply(1, new LedgerChange.Retire(List.of(SECOND.job())));
    apply(1, new LedgerChange.Publish(SECOND, List.of()));

    assertThat(ledger.segments()).isEmpty();
  }

  @Test
  void theReportOfALateUploadTakesBackThatTheStoreIsPurged() {
    publish(FIRST);
    apply(1, new LedgerChange.Purged(7));
    publish(SECOND);
    assertThat(ledger.purged()).isEqualTo(7);

    apply(2, new LedgerChange.Retire(List.of(new UUID(9, 9))));

    assertThat(ledger.purged()).isZero();
    assertThat(ledger.segments()).containsExactly(FIRST, SECOND);
  }

  @Test
  void theStoreStaysPurgedWhenAnOpenOrALiveJobIsRetired() {
    publish(FIRST);
    apply(1, new LedgerChange.Purged(7));
    apply(1, new LedgerChange.Begin(SECOND.job()));

    apply(1, new LedgerChange.Retire(List.of(FIRST.job(), SECOND.job())));

    assertThat(ledger.purged()).isEqualTo(7);
  }

  @Test
  void aRecoveredLogForgetsTheSegmentsButNotThatTheStoreHasObjects() {
    assertThat(ledger.inNewLog().mayHaveObjects()).isFalse();
    publish(FIRST);
    apply(1, new LedgerChange.Purged(7));

    SharedLedger recovered = ledger.inNewLog();

    assertThat(recovered.segments()).isEmpty();
    assertThat(recovered.purged()).isZero();
    assertThat(recovered.mayHaveObjects()).isTrue();
  }

  @Test
  void endsOnlyWithoutSegments() {
    publish(FIRST);
    apply(1, new LedgerChange.End(ledger.changed()));
    assertThat(ledger.segments()).containsExactly(FIRST);

    apply(1, new LedgerChange.Retire(List.of(FIRST.job())));
    assertThat(ledger.mayHaveObjects()).isTrue();
    apply(1, new LedgerChange.End(ledger.changed() - 1));
    assertThat(ledger.mayHaveObjects()).as("after an outdated sweep").isTrue();
    apply(1, new LedgerChange.End(ledger.changed()));

    assertThat(ledger).isEqualTo(SharedLedger.NONE);
  }

  @Test
  void aSegmentOfAnotherShardKeepsItsFolder() {
    JobFolder source = new JobFolder(new UUID(3, 1), new UUID(3, 2));

    publish(
        new SharedSegment(
            FIRST.job(), FIRST.uuid(), FIRST.descriptor(), 4, 0, Optional.of(source)));

    assertThat(ledger.folders(new UUID(4, 4))).containsExactly(source);
  }

  private void publish(SharedSegment segment) {
    apply(1, new LedgerChange.Begin(segment.job()));
    apply(1, new LedgerChange.Publish(segment, List.of()));
  }

  /** Each change and each ledger passes through its JSON. */
  private void apply(long term, LedgerChange change) {
    ObjectNode logged = JsonNodeFactory.instance.objectNode();
    LedgerJson.write(change, logged);
    assertThat(LedgerJson.readChange(StoredJson.parse(logged.toString(), "entry")))
        .isEqualTo(change);
    ledger = ledger.after(change, new LogPosition(term, ++entry));
    ObjectNode stored = JsonNodeFactory.instance.objectNode();
    LedgerJson.write(ledger, stored);
    assertThat(LedgerJson.readLedger(StoredJson.parse(stored.toString(), "manifest")))
        .isEqualTo(ledger);
  }

  private static SharedSegment segment(int number) {
    return new SharedSegment(
        new UUID(1, number), new UUID(2, number), FileChecksum.ofHex(300, "0badcafe"), 4, number);
  }
}
