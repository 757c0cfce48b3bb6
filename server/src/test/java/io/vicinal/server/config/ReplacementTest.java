package io.vicinal.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.core.backup.BackupOwners;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ReplacementTest {

  @Test
  void isOnForNewClustersAndAnOptionForOthers() {
    Set<UUID> fresh = Set.of(BackupOwners.newDirectoryId());
    Set<UUID> upgraded = Set.of(BackupOwners.newDirectoryId(), UUID.randomUUID());

    assertThat(Replacement.of(Settings.of()).isOnFor(fresh)).isTrue();
    assertThat(Replacement.of(Settings.of()).isOnFor(upgraded)).isFalse();
    assertThat(inMode("always").isOnFor(upgraded)).isTrue();
    assertThat(inMode("never").isOnFor(fresh)).isFalse();
  }

  private static Replacement inMode(String mode) {
    return Replacement.of(
        Settings.of(List.of(new Setting("cluster.replacement.mode", mode, "test"))));
  }
}
