package io.vicinal.tools.cli;

import io.vicinal.server.Node;
import io.vicinal.server.config.NodeConfiguration;
import io.vicinal.server.config.Setting;
import io.vicinal.server.config.Settings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Starts nodes in this process, on free ports. */
public final class LocalNode {
  private LocalNode() {}

  /** Settings as in {@code rest.max-body=1KiB}. */
  public static Node start(Path data, String... settings) {
    List<Setting> all = new ArrayList<>();
    all.add(new Setting("data.directory", data.toString(), "test"));
    all.add(new Setting("rest.port", "0", "test"));
    all.add(new Setting("flight.port", "0", "test"));
    all.add(new Setting("search.warm-up", "0s", "test"));
    for (String setting : settings) {
      String[] parts = setting.split("=", 2);
      all.add(new Setting(parts[0], parts[1], "test"));
    }
    return Node.start(NodeConfiguration.of(Settings.of(all)));
  }
}
