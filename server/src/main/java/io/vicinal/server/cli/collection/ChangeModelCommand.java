package io.vicinal.server.cli.collection;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.cluster.JobResponse;
import io.vicinal.protocol.collection.ModelChangeReport;
import io.vicinal.protocol.collection.ModelChangeRequest;
import io.vicinal.protocol.collection.ModelChangeRequest.Mode;
import io.vicinal.protocol.json.Json;
import io.vicinal.server.cli.connection.NodeClient;
import io.vicinal.server.cli.connection.NodeTarget;
import io.vicinal.server.cli.job.DetachOption;
import io.vicinal.server.cli.job.JobWatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Starts a change of model on a node, and prints its report. */
@Command(
    name = "change-model",
    description =
        "Changes the embedding model: adds a vector field, fills it, compares old and new results,"
            + " and switches searches by text. Repeat the command to continue a change.",
    footer = "  vicinal collections change-model books e5-small-v2 --min-overlap 0.3")
final class ChangeModelCommand extends NamedCollectionCommand {
  @Mixin private final DetachOption detach = new DetachOption();

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "MODEL",
      description = "The new model, which every node must have.")
  private @Nullable String model;

  @Option(names = "--estimate", description = "Only estimate the tokens, and change nothing.")
  private boolean estimate;

  @Option(names = "--prepare", description = "Fill the new field, but do not switch searches yet.")
  private boolean prepare;

  @Option(names = "--undo", description = "Switch searches back to the old field.")
  private boolean undo;

  @Option(
      names = "--field",
      paramLabel = "FIELD",
      description = "The old vector field, if several have a model.")
  private @Nullable String field;

  @Option(
      names = "--new-field",
      paramLabel = "FIELD",
      description = "The name of the new field. Default: the old name with a number.")
  private @Nullable String newField;

  @Option(
      names = "--source",
      paramLabel = "COLUMN",
      description = "The text column, if the collection does not name it.")
  private @Nullable String source;

  @Option(
      names = "--query",
      paramLabel = "TEXT",
      description = "A query to compare results by; repeatable. Default: 100 stored records.")
  private @Nullable List<String> queries;

  @Option(
      names = "-k",
      paramLabel = "K",
      description = "The number of results to compare for each query. Default: 10.")
  private @Nullable Integer neighbors;

  @Option(
      names = "--min-overlap",
      paramLabel = "SHARE",
      description = "Fail instead of switching if the overlap, from 0 to 1, is lower.")
  private @Nullable Double minOverlap;

  @Override
  public void run() {
    ModelChangeRequest request =
        new ModelChangeRequest(
            model, mode(), field, newField, source, queries, neighbors, minOverlap);
    NodeClient client = target.client();
    JobResponse job =
        client.post(target.path(name) + "/change-model?wait=false", request, JobResponse.class);
    if (detach.isWanted()) {
      target.print(job.id());
      return;
    }
    JobResponse ended =
        JobWatch.awaitEnd(client, job, NodeTarget.isTerminal() ? target::warn : line -> {});
    print(Json.readResponse(ended.resultOrThrow(), ModelChangeReport.class));
  }

  private Mode mode() {
    if (undo && (estimate || prepare)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT, "--undo with --estimate or --prepare; expected one of them");
    }
    if (estimate || prepare) {
      return estimate ? Mode.ESTIMATE : Mode.PREPARE;
    }
    return undo ? Mode.UNDO : Mode.SWITCH;
  }

  private void print(ModelChangeReport report) {
    List<String> lines = new ArrayList<>();
    if (!undo) {
      lines.add(
          "field '%s' with model %s: %s texts, about %s tokens"
              .formatted(report.newField(), report.model(), report.texts(), report.tokens()));
    }
    if (report.truncatedTexts() > 0) {
      lines.add(
          "about %s texts are longer than this model reads, so it ignores their ends"
              .formatted(report.truncatedTexts()));
    }
    if (report.overlap() != null) {
      lines.add(
          String.format(Locale.ROOT, "overlap of old and new results: %.3f", report.overlap()));
    }
    lines.add(
        estimate ? "nothing was changed" : "searches by text use '" + report.activeField() + "'");
    if (report.activeField().equals(report.newField())) {
      lines.add(
          "searches that name '%s', or bring a vector and name no field, keep the old model"
              .formatted(report.oldField()));
    }
    target.print(lines.stream().map(Printable::of).toList());
  }
}
