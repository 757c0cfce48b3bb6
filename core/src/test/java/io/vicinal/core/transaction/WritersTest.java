package io.vicinal.core.transaction;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.TransactionId;
import io.vicinal.api.WriterClaim;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.manifest.ChecksummedJson;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class WritersTest {
  private static final TransactionId NEW = new TransactionId("new", 1);

  @Test
  void theLimitNamesItsRemedyAndHoldsUntilAnEntryMakesRoom() {
    Writers full = committed(TransactionId.MAX_WRITERS, Map.of());

    Conflict refusal = full.conflict(NEW, 0).orElseThrow();
    assertThat(refusal.code()).isEqualTo(ErrorCode.TOO_LARGE);
    assertThat(refusal.message()).contains("'new'", "4096", "vicinal collections writers delete");
    assertThat(full.claimConflict("new")).contains(refusal);
    assertThat(full.conflict(new TransactionId("w0", 2), 0)).isEmpty();
    assertThat(full.without(List.of("w0")).conflict(NEW, 0)).isEmpty();
    assertThat(full.withLimitOfAtLeast(5000).withLimitOfAtLeast(1).conflict(NEW, 0)).isEmpty();
  }

  @Test
  void aDeletionFreesPropertiesAndLeavesEarlierStatesAlone() {
    Map<String, String> large = Map.of("k", "v".repeat(TransactionId.MAX_PROPERTY_CHARACTERS - 1));
    Writers full = committed(64, large);
    TransactionId next = new TransactionId("new", 1, large);

    assertThat(full.without(List.of("w0")).conflict(next, 0)).isEmpty();

    assertThat(full.conflict(next, 0).map(Conflict::code)).contains(ErrorCode.TOO_LARGE);
    assertThat(full.conflict(new TransactionId("w0", 2, large), 0)).isEmpty();
    assertThat(full.lastCommit("w0").properties()).isEqualTo(large);
  }

  @Test
  void aRaisedLimitOfWritersDoublesTheRoomForProperties() {
    Map<String, String> large = Map.of("k", "v".repeat(TransactionId.MAX_PROPERTY_CHARACTERS - 1));
    TransactionId next = new TransactionId("new", 1, large);

    assertThat(committed(127, large).withLimitOfAtLeast(32_768).conflict(next, 0)).isEmpty();
    assertThat(committed(128, large).withLimitOfAtLeast(32_768).conflict(next, 0))
        .hasValueSatisfying(refusal -> assertThat(refusal.message()).contains("at most 2097152"));
  }

  @Test
  void deletingADeletedOrUnknownWriterChangesNothing() {
    Writers once = committed(3, Map.of()).without(List.of("w1"));

    assertThat(once.without(List.of("w1", "new"))).isEqualTo(once);
  }

  @Test
  void refusesADeletionThatItCouldNotRemember() {
    byte[] digests = new byte[DeletedWriters.MAX_SIZE * Long.BYTES];
    DeletedWriters full = DeletedWriters.ofBase64(Base64.getEncoder().encodeToString(digests));
    TransactionState state =
        TransactionState.NONE.with(Writers.of(committed(1, Map.of()).listing(), full, 10));

    Transition refused = new Step.DeleteWriters(List.of("w0")).against(state);

    assertThat(refused.transactions()).isEqualTo(state);
    assertThat(refused.outcome().conflict())
        .extracting(Conflict::code)
        .isEqualTo(ErrorCode.TOO_LARGE);
  }

  @Test
  void aFullTableComesBackFromItsBytes() {
    Writers writers =
        committed(32_768, Map.of("k", "v"))
            .withLimitOfAtLeast(32_768)
            .without(List.of("w7", "w8", "w9"))
            .after(new WriterClaim("claimed", 3));
    ObjectNode json = ChecksummedJson.create();
    TransactionJson.write(TransactionState.NONE.with(writers), json);

    StoredJson stored =
        StoredJson.of(ChecksummedJson.decode(ChecksummedJson.encode(json), "m"), "m");
    assertThat(TransactionJson.read(stored).writers()).isEqualTo(writers);

    json.put("deletedWriters", "AAAA");
    assertRefused(
        ErrorCode.DAMAGED_FILE,
        () -> TransactionJson.read(StoredJson.of(json, "m")),
        "deletedWriters");
  }

  private static Writers committed(int count, Map<String, String> properties) {
    Writers writers = Writers.NONE;
    for (int i = 0; i < count; i++) {
      writers = writers.after(new TransactionId("w" + i, 1, properties), OptionalLong.of(i));
    }
    return writers;
  }
}
