package io.vicinal.server.cli.convention;

import io.vicinal.server.config.NodeVersion;
import picocli.CommandLine.IVersionProvider;

/** Says which release it is. */
public final class VersionProvider implements IVersionProvider {
  @Override
  public String[] getVersion() {
    return new String[] {"vicinal " + NodeVersion.current()};
  }
}
