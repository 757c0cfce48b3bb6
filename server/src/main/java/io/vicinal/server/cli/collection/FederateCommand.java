package io.vicinal.server.cli.collection;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.collection.CollectionDefinition;
import io.vicinal.protocol.collection.FederationMemberJson;
import io.vicinal.protocol.collection.FederationRequest;
import io.vicinal.server.cli.connection.NodeCommand;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Makes a federation. */
@Command(
    name = "federate",
    description = "Creates a read-only view over collections of other clusters.",
    footer = {
      "  vicinal collections federate books --member east/books \\",
      "      --member west/books:PT0.5S"
    })
final class FederateCommand extends NodeCommand {
  private static final Pattern MEMBER = Pattern.compile("([^/:]+)/([^/:]+)(?::(.+))?");

  @Parameters(paramLabel = "NAME", description = "The new collection.")
  private String name;

  @Option(
      names = "--member",
      required = true,
      paramLabel = "CLUSTER/COLLECTION[:TIMEOUT]",
      description =
          "A member collection. Its cluster must be listed in federation.clusters-file. Default"
              + " timeout: PT5S.")
  @SuppressWarnings("NullAway.Init") // Set by picocli before the command runs.
  private List<String> members;

  @Override
  public void run() {
    FederationRequest document =
        target.usage(() ->
            new FederationRequest(name, members.stream().map(FederateCommand::member).toList()));
    target.client().post("/v1/federations", document, CollectionDefinition.class);
    target.print("created " + name);
  }

  private static FederationMemberJson member(String text) {
    Matcher parts = MEMBER.matcher(text);
    if (!parts.matches()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "flag --member "
              + text
              + "; expected CLUSTER/COLLECTION[:TIMEOUT], as in east/books:PT2S");
    }
    return new FederationMemberJson(parts.group(1), parts.group(2), parts.group(3));
  }
}
