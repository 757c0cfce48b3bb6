package io.vicinal.core.memory;

import static io.vicinal.core.memory.MemoryPart.GROWING;
import static io.vicinal.core.memory.MemoryPart.LOGS;
import static io.vicinal.core.memory.MemoryPart.MERGES;
import static io.vicinal.core.memory.MemoryPart.REQUESTS;
import static io.vicinal.core.memory.MemoryPart.SEALED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class MemoryBudgetTest {
  private static final long MIB = 1 << 20;

  private final MemoryBudget budget = MemoryBudget.ofHeap(512 * MIB);

  @Test
  void dataCannotTakeTheShareOfRequests() {
    Reservation data = budget.charge(SEALED, 600 * MIB);

    assertThat(budget.charge(MERGES, 0).tryResize(1)).isFalse();
    assertThat(budget.charge(REQUESTS, 0).tryResize(budget.limit(REQUESTS))).isTrue();
    data.close();
    assertThat(budget.available(MERGES)).isEqualTo(budget.limit(MERGES));
  }

  @Test
  void aRefusalNamesMemoryTheAmountsAndTheRemedy() {
    Reservation held = budget.charge(REQUESTS, 0);
    held.resize(100 * MIB, "a scan");

    assertThatThrownBy(() -> held.resize(150 * MIB, "a scan"))
        .isInstanceOfSatisfying(
            VicinalException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.OVERLOADED))
        .hasMessageContainingAll("memory for a scan", "needs 50.0 MiB", "requests", "-Xmx");
    assertThat(budget.used(REQUESTS)).isEqualTo(100 * MIB);
  }

  @Test
  void aClosedReservationHoldsNothing() {
    Reservation held = budget.charge(LOGS, 0);
    held.resize(10, "a log");
    held.close();
    held.close();
    held.set(20);

    assertThat(budget.used(LOGS)).isZero();
  }

  @Test
  void partsThatUseDirectMemoryFitIntoItTogether() {
    MemoryBudget narrow = MemoryBudget.of(new MemoryLimits(8192 * MIB, 256 * MIB));

    assertThat(narrow.limit(GROWING) + narrow.limit(LOGS) + narrow.limit(REQUESTS))
        .isLessThanOrEqualTo(256 * MIB);
    assertThat(narrow.limit(SEALED)).isGreaterThan(6000 * MIB);
  }

  @Test
  void heapAndDirectMemoryFitIntoTheContainerTogether() {
    MemoryLimits asked = new MemoryLimits(3072 * MIB, 3072 * MIB);

    assertThat(asked.within(16_384 * MIB)).isEqualTo(asked);
    assertThat(asked.within(4096 * MIB)).isEqualTo(new MemoryLimits(3072 * MIB, 896 * MIB));
    assertThat(asked.within(1152 * MIB)).isEqualTo(new MemoryLimits(896 * MIB, 128 * MIB));
  }

  @Test
  void leavesANodeAMarginInItsContainer() {
    assertThat(new MemoryLimits(320 * MIB, 320 * MIB).withMargin(1024 * MIB, 0).direct() / MIB)
        .isEqualTo(146);
    MemoryLimits quarter = new MemoryLimits(1024 * MIB, 1024 * MIB);
    assertThat(quarter.withMargin(4096 * MIB, 900 * MIB)).isEqualTo(quarter);
  }

  @Test
  void takesModelsFromDirectMemoryAndWarnsIfTheyDoNotFit() {
    Logger logger = (Logger) LoggerFactory.getLogger(MemoryLimits.class);
    ListAppender<ILoggingEvent> events = new ListAppender<>();
    events.start();
    logger.addAppender(events);
    try {
      MemoryLimits half = new MemoryLimits(2048 * MIB, 2048 * MIB);
      assertThat(half.withMargin(4096 * MIB, 0).direct() / MIB).isEqualTo(921);
      assertThat(half.withMargin(4096 * MIB, 400 * MIB).direct() / MIB).isEqualTo(521);
      assertThat(half.withMargin(2560 * MIB, 0).direct() / MIB).isEqualTo(320);
      assertThat(events.list).isEmpty();

      assertThat(half.withMargin(4096 * MIB, 500 * MIB).direct() / MIB).isEqualTo(512);
      assertThat(events.list).hasSize(1);
      assertThat(events.list.get(0).getFormattedMessage())
          .contains("about 500 MiB", "limit of 4096 MiB", "them 409 MiB", "raise the limit");
    } finally {
      logger.detachAppender(events);
    }
  }
}
