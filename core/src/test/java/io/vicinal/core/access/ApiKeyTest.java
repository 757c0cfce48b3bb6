package io.vicinal.core.access;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.ErrorCode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class ApiKeyTest {
  @Test
  void allowsWhatItsRoleIncludesWithTheCollectionsItIsFor() {
    ApiKey key = key("loader", Role.WRITE, "books-*", "films");
    assertThat(key.allows(Role.WRITE, "books-2026")).isTrue();
    assertThat(key.allows(Role.READ, "films")).isTrue();
    assertThat(key.allows(Role.ADMIN, "films")).isFalse();
    assertThat(key.allows(Role.READ, "films2")).isFalse();
    assertThat(key.allows(Role.READ, "books")).isFalse();
    assertThat(key.allowsEverything()).isFalse();
    assertThat(key("a", Role.ADMIN, "*").allowsEverything()).isTrue();
    assertThat(key("a", Role.WRITE, "*").allowsEverything()).isFalse();
    assertThat(key("a", Role.ADMIN, "b*").allowsEverything()).isFalse();
  }

  @Test
  void refusesWhatIsNoNameAndNoPattern() {
    refuse("a b", "books", "key name 'a b'");
    refuse("a", "boo?s", "collections 'boo?s' of key 'a'");
    assertRefused(
        ErrorCode.INVALID_ARGUMENT, () -> key("a", Role.READ), "key 'a' for no collection");
  }

  private static void refuse(String name, String pattern, String why) {
    assertRefused(ErrorCode.INVALID_ARGUMENT, () -> key(name, Role.READ, pattern), why);
  }

  private static ApiKey key(String name, Role role, String... collections) {
    return new ApiKey(name, role, List.of(collections), "00".repeat(32), Instant.EPOCH);
  }

  @Test
  void aRotationRenewsTheLifetimeAndNeverProlongsASecret() {
    Instant start = Instant.parse("2027-01-01T00:00:00Z");
    ApiKey first =
        new ApiKey("k", Role.READ, List.of("*"), ApiKey.hashOf("1"), start)
            .with(KeyLimits.NONE.expiringIn(Duration.ofSeconds(100), start));

    ApiKey second = first.rotated(ApiKey.hashOf("2"), Duration.ofDays(1), start.plusSeconds(60));
    ApiKey third =
        second.rotated(ApiKey.hashOf("3"), Duration.ofSeconds(50), start.plusSeconds(70));
    ApiKey fourth = third.rotated(ApiKey.hashOf("4"), Duration.ZERO, start.plusSeconds(110));

    assertThat(third.limits().expiresAt()).contains(start.plusSeconds(170));
    assertThat(third.formerSecrets())
        .containsExactly(
            new ApiKey.FormerSecret(first.sha256(), start.plusSeconds(100)),
            new ApiKey.FormerSecret(second.sha256(), start.plusSeconds(120)));
    assertThat(fourth.formerSecrets())
        .extracting(ApiKey.FormerSecret::expiresAt)
        .containsExactly(Instant.EPOCH, Instant.EPOCH);
  }
}
