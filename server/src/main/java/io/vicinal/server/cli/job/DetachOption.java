package io.vicinal.server.cli.job;

import picocli.CommandLine.Option;

/** Whether a command waits for the job that it starts. */
public final class DetachOption {
  @Option(names = "--detach", description = "Print the id of the job, and do not wait for it.")
  private boolean wanted;

  /** Whether the command is to return without waiting. */
  public boolean isWanted() {
    return wanted;
  }
}
