package io.vicinal.server.s3;

import io.vicinal.core.remote.SegmentStore;
import io.vicinal.server.config.CloudOptions;
import io.vicinal.server.config.NodeConfiguration;
import io.vicinal.server.config.Setting;
import io.vicinal.server.config.Settings;
import io.vicinal.server.store.ObjectStores;
import java.util.List;
import java.util.Map;

/** Opens a store of shared collections as a node does. */
public final class ConfiguredSharing {
  private ConfiguredSharing() {}

  /** The store that some options of a node name. */
  public static SegmentStore open(Map<String, String> options) {
    List<Setting> settings =
        options.entrySet().stream()
            .map(option -> new Setting(option.getKey(), option.getValue(), "the test"))
            .toList();
    return ObjectStores.open(
        NodeConfiguration.Sharing.of(Settings.of(settings)).orElseThrow(), CloudOptions.DEFAULTS);
  }
}
