package io.vicinal.cluster.admission;

import static io.vicinal.core.memory.MemoryPart.REQUESTS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.core.memory.MemoryBudget;
import org.junit.jupiter.api.Test;

class RequestAccountTest {
  private final MemoryBudget budget = MemoryBudget.ofHeap(512 << 20);
  private final Admission admission = new Admission(budget);
  private final long large = admission.largeBytes();

  @Test
  void whatCanNeverFitIsTooLargeAlsoBesideOthers() {
    admission.open().meter().take(large);
    RequestAccount account = admission.open();
    account.advise(Remedy.GET);

    assertThatThrownBy(() -> account.meter().take(large + 1))
        .hasMessageContainingAll("one request may take", "ask for fewer ids", "-Xmx")
        .satisfies(e -> assertThat(code(e)).isEqualTo(ErrorCode.TOO_LARGE));
  }

  @Test
  void ofTwoThatGrowAtOnceTheFirstToBeRefusedLeavesItsRoomToTheOther() {
    RequestMeter first = admission.open().meter();
    RequestMeter second = admission.open().meter();
    first.take(large / 3);
    second.take(large / 3);

    assertThatThrownBy(() -> first.take(large / 2))
        .satisfies(e -> assertThat(code(e)).isEqualTo(ErrorCode.OVERLOADED));
    second.take(large / 2);
    assertThatThrownBy(first::requireWanted).hasMessageContaining("try again later");
  }

  @Test
  void smallRequestsAndBegunAnswersGoOnBesideALargeOne() {
    RequestAccount answering = admission.open();
    answering.beginAnswer();
    admission.open().meter().take(large);

    admission.open().meter().take(admission.smallBytes() / 2);
    answering.meter().take(large / 4);

    assertThat(budget.used(REQUESTS)).isGreaterThan(budget.limit(REQUESTS));
  }

  @Test
  void keepsTheRoomOfItsLargestStepUntilItIsTrimmed() {
    RequestAccount account = admission.open();
    account.meter().take(1 << 20);
    try (RequestMeter step = account.meter()) {
      step.take(2 << 20);
    }

    assertThat(budget.used(REQUESTS)).isEqualTo(3 << 20);
    account.trim();
    assertThat(budget.used(REQUESTS)).isEqualTo(1 << 20);
    account.close();
    assertThat(budget.used(REQUESTS)).isZero();
    assertThatThrownBy(() -> account.meter().take(1)).isInstanceOf(AbandonedRequestException.class);
  }

  private static ErrorCode code(Throwable error) {
    return ((VicinalException) error).code();
  }
}
