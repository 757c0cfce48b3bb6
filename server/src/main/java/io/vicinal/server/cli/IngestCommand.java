package io.vicinal.server.cli;

import io.vicinal.server.cli.convention.StandardCommand;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Unmatched;

/**
 * The place of {@code ingest kafka} in the help. The launcher starts another program for that
 * command, so that the server needs nothing of Kafka; what comes here was not that command.
 */
@Command(
    name = "ingest",
    description = "Ingests Kafka topics into a collection, exactly once.",
    customSynopsis = "vicinal ingest kafka [OPTIONS]",
    footerHeading = "%nExamples:%n",
    footer = {
      "  vicinal ingest kafka --topic books --collection books",
      "  vicinal ingest kafka --help"
    })
final class IngestCommand extends StandardCommand implements Runnable {
  @Unmatched private List<String> words = new ArrayList<>();

  @Override
  public void run() {
    String found = words.isEmpty() ? "no source" : "source '" + words.get(0) + "'";
    throw new ParameterException(spec.commandLine(), found + "; expected bin/vicinal ingest kafka");
  }
}
