package io.vicinal.server.cli;

import io.vicinal.server.cli.convention.VersionProvider;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Unmatched;

/**
 * The place of {@code ingest kafka} in the help. The launcher starts another program for that
 * command, so that the server needs nothing of Kafka; what comes here was not that command.
 */
@Command(
    name = "ingest",
    description = "Ingests Kafka topics into a collection, exactly once.",
    mixinStandardHelpOptions = true,
    versionProvider = VersionProvider.class,
    customSynopsis = "vicinal ingest kafka [OPTIONS]",
    footerHeading = "%nExamples:%n",
    footer = {
      "  vicinal ingest kafka --topic books --collection books",
      "  vicinal ingest kafka --help"
    })
final class IngestCommand implements Runnable {
  @Spec
  @SuppressWarnings("NullAway.Init") // Set by picocli before the command runs.
  private CommandSpec spec;

  @Unmatched private List<String> words = new ArrayList<>();

  @Override
  public void run() {
    String found = words.isEmpty() ? "no source" : "source '" + words.get(0) + "'";
    throw new ParameterException(spec.commandLine(), found + "; expected bin/vicinal ingest kafka");
  }
}
