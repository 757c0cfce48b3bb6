package io.vicinal.cluster.shared.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.shared.FaultyStore;
import io.vicinal.core.io.DamagedFileException;
import java.time.Duration;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class CircuitBreakerTest {
  private final CircuitBreaker breaker = new CircuitBreaker(Duration.ZERO);

  @Test
  void afterAFailureOnlyOneRequestIsSentUntilOneSucceeds() {
    assertThatThrownBy(() -> breaker.call(failing(FaultyStore.down())))
        .hasMessageContaining("down");

    breaker.call(
        () -> assertThatThrownBy(() -> breaker.call(() -> "sent")).hasMessageContaining("down"));

    assertThat(twoAtOnce()).isEqualTo("sent");
  }

  @Test
  void aDenialOfAccessCountsAsAnOutage() {
    VicinalException denial = new VicinalException(ErrorCode.STORAGE_FAILURE, "403 Access Denied");

    assertThatThrownBy(() -> breaker.call(failing(denial)))
        .hasMessageContaining("Access Denied")
        .extracting("code")
        .isEqualTo(ErrorCode.UNAVAILABLE);
  }

  @Test
  void aMissingObjectIsAnAnswerOfTheStore() {
    DamagedFileException missing = new DamagedFileException("key", 0, "an object", "none");

    assertThatThrownBy(() -> breaker.call(failing(missing))).isSameAs(missing);

    assertThat(twoAtOnce()).isEqualTo("sent");
  }

  private String twoAtOnce() {
    return breaker.call(() -> breaker.call(() -> "sent"));
  }

  private static Supplier<String> failing(VicinalException failure) {
    return () -> {
      throw failure;
    };
  }
}
