package io.vicinal.cluster.metadata;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.ErrorCode;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.core.access.ApiKey;
import io.vicinal.core.access.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ApiKeysTest {
  private static final ShardedOptions OPTIONS = ShardedOptions.DEFAULT.withThreads(1, 1);
  private static final List<String> ALL = List.of(ApiKey.ALL);

  private final Path path;

  ApiKeysTest(@TempDir Path path) {
    this.path = path;
  }

  @Test
  void areKnownByTheirHashAfterARestart() throws IOException {
    String admin;
    String loader;
    try (ShardedDatabase database = ShardedDatabase.open(path, OPTIONS)) {
      ApiKeys keys = database.apiKeys();
      assertThat(keys.list()).isEmpty();
      admin = keys.create("operator", Role.ADMIN, ALL);
      loader = keys.create("loader", Role.WRITE, List.of("books-*"));
      assertThat(admin).startsWith(ApiKeys.PREFIX).isNotEqualTo(loader);
    }
    assertThat(Files.readString(path.resolve("catalog.json")))
        .contains("loader")
        .doesNotContain(loader);
    try (ShardedDatabase database = ShardedDatabase.open(path, OPTIONS)) {
      ApiKeys keys = database.apiKeys();
      assertThat(keys.list()).extracting(ApiKey::name).containsExactly("operator", "loader");
      assertThat(keys.list().get(1).sha256()).isEqualTo(ApiKey.hashOf(loader));
      keys.revoke("loader");
      assertThat(keys.list()).extracting(ApiKey::sha256).containsExactly(ApiKey.hashOf(admin));
    }
  }

  @Test
  void alwaysHaveSomebodyWhoCanManageThem() {
    try (ShardedDatabase database = ShardedDatabase.open(path, OPTIONS)) {
      ApiKeys keys = database.apiKeys();
      refuse(() -> keys.create("a", Role.WRITE, ALL), "'a' would be the first");
      refuse(() -> keys.create("a", Role.ADMIN, List.of("books")), "'a' would be the first");
      keys.create("a", Role.ADMIN, ALL);
      refuse(() -> keys.create("a", Role.READ, ALL), "key 'a' exists already");
      keys.create("b", Role.READ, ALL);
      refuse(() -> keys.revoke("a"), "'a' is the last that can manage keys");
      refuse(() -> keys.revoke("c"), "no key 'c'; the keys are [a, b]");
      keys.revoke("b");
      refuse(() -> keys.revoke("a"), "a node without keys is open to everybody");
      keys.besideAnotherAdmin().revoke("a");
      assertThat(keys.list()).isEmpty();
    }
  }

  private static void refuse(Runnable call, String why) {
    assertRefused(ErrorCode.INVALID_ARGUMENT, call::run, why);
  }
}
