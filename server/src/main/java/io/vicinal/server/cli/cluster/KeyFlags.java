package io.vicinal.server.cli.cluster;

import io.vicinal.core.encryption.Encryption;
import io.vicinal.server.config.NodeConfiguration;
import io.vicinal.server.config.Options;
import io.vicinal.server.config.Setting;
import io.vicinal.server.config.Settings;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the keys for a command that reads a data directory by itself. */
final class KeyFlags {

  private KeyFlags() {}

  /** As a node would have them; what else its environment says does not matter here. */
  static Encryption resolve(@Nullable String key, @Nullable String formerKey) {
    String keyName = Options.ENCRYPTION_KEY.key();
    String formerName = Options.ENCRYPTION_FORMER_KEY.key();
    List<Setting> environment =
        Settings.ofEnvironment(System.getenv()).stream()
            .filter(setting -> List.of(keyName, formerName).contains(setting.key()))
            .toList();
    List<Setting> flags = new ArrayList<>();
    if (key != null) {
      flags.add(new Setting(keyName, key, "flag --key"));
    }
    if (formerKey != null) {
      flags.add(new Setting(formerName, formerKey, "flag --former-key"));
    }
    Settings settings = Settings.of(environment, flags);
    return new NodeConfiguration.Keys(
            settings.value(Options.ENCRYPTION_KEY), settings.value(Options.ENCRYPTION_FORMER_KEY))
        .resolve(System.getenv());
  }
}
