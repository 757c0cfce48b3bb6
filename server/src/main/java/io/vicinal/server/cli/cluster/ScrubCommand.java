package io.vicinal.server.cli.cluster;

import io.vicinal.protocol.cluster.ScrubResponse;
import io.vicinal.server.cli.connection.AnswerFormat;
import io.vicinal.server.cli.connection.NodeCommand;
import io.vicinal.server.cli.convention.SizeFormat;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Shows what a node knows of damage to its files. */
@Command(
    name = "scrub",
    description =
        "Shows a node's damaged replicas, and the last pass of its background checksum scrub.",
    footer = "  vicinal cluster scrub --node http://127.0.0.1:8740")
final class ScrubCommand extends NodeCommand {
  @Mixin private final AnswerFormat format = new AnswerFormat();

  @Override
  public void run() {
    ScrubResponse scrub =
        target.client().get(ClusterCommand.CLUSTER + "/scrub", ScrubResponse.class);
    List<String> lines = new ArrayList<>();
    lines.add("withdrawn now: " + scrub.withdrawn());
    lines.add("damaged now: " + scrub.damaged().size());
    scrub.damaged().forEach(each -> lines.add("  " + each));
    lines.add("repaired since the start: " + scrub.repaired());
    ScrubResponse.Pass pass = scrub.lastPass();
    if (pass == null) {
      lines.add("last pass: none since the start");
    } else {
      lines.add(
          "last pass: ended at %s, read %s of %d replicas in %d ms"
              .formatted(
                  pass.endedAt(), SizeFormat.of(pass.bytes()), pass.replicas(), pass.millis()));
      pass.damage().forEach(each -> lines.add("  found damage in " + each));
      pass.unverified().forEach(each -> lines.add("  could not read " + each));
      if (pass.differences() != null) {
        pass.differences().forEach(each -> lines.add("  found different replicas of " + each));
      }
    }
    format.print(target, scrub, lines);
  }
}
