package io.vicinal.server.cli.collection;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.transaction.WriterSelection;
import io.vicinal.protocol.transaction.WritersResponse;
import io.vicinal.server.cli.connection.NodeTarget;
import io.vicinal.server.cli.convention.CommandGroup;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Lists and deletes the writers of a collection's transactions. */
@Command(
    name = "writers",
    description = "Lists and deletes the writers whose positions a collection keeps.",
    footerHeading = "%nExample:%n",
    footer = "  vicinal collections writers list books",
    subcommands = {WritersCommand.ListAll.class, WritersCommand.Delete.class})
final class WritersCommand extends CommandGroup {
  private static final String WRITERS = "/writers";

  private static List<WritersResponse.Writer> fetch(NodeTarget target, String collection) {
    return target.client().get(target.path(collection) + WRITERS, WritersResponse.class).writers();
  }

  private static String line(WritersResponse.Writer writer) {
    Long idle = writer.idleMillis();
    Map<String, String> properties = writer.properties();
    StringJoiner line = new StringJoiner("  ");
    line.add(writer.writer()).add("number " + writer.number()).add("epoch " + writer.epoch());
    if (idle != null) {
      line.add("idle " + idle / 1000 + " s");
    }
    if (properties != null) {
      properties.forEach((key, value) -> line.add(Printable.of(key + "=" + value)));
    }
    return line.toString();
  }

  /** Shows all writers. */
  @Command(
      name = "list",
      description = "Lists the writers, each with its last transaction number and its epoch.",
      footer = "  vicinal collections writers list books")
  static final class ListAll extends NamedCollectionCommand {
    @Override
    public void run() {
      target.print(fetch(target, name).stream().map(WritersCommand::line).toList());
    }
  }

  /** Deletes some writers. */
  @Command(
      name = "delete",
      description =
          "Deletes writers, but not their records. A running writer fails, and a deleted id can"
              + " never be used again in the collection.",
      footer = "  vicinal collections writers delete books --prefix kafka:replay-1/ --yes")
  static final class Delete extends NamedCollectionCommand {
    @Option(
        names = "--writer",
        paramLabel = "ID",
        description = "A writer to delete. Can be repeated.")
    private List<String> writers = List.of();

    @Option(
        names = "--prefix",
        paramLabel = "TEXT",
        description = "Delete the writers whose ids begin with this text. Can be repeated.")
    private List<String> prefixes = List.of();

    @Option(
        names = "--yes",
        description = "Confirm the deletion. Without it, the selected writers are only listed.")
    private boolean confirmed;

    @Override
    public void run() {
      WriterSelection selection = target.usage(() -> new WriterSelection(writers, prefixes));
      if (!confirmed) {
        List<String> selected =
            fetch(target, name).stream()
                .filter(each -> selection.contains(each.writer()))
                .map(WritersCommand::line)
                .toList();
        target.print(selected);
        throw new VicinalException(
            ErrorCode.INVALID_ARGUMENT,
            "deleting %d of the writers of '%s' fences their ids for ever; confirm with --yes"
                .formatted(selected.size(), name));
      }
      StringJoiner path = new StringJoiner("&", target.path(name) + WRITERS + "?", "");
      writers.forEach(writer -> path.add("writer=" + NodeTarget.encode(writer)));
      prefixes.forEach(prefix -> path.add("prefix=" + NodeTarget.encode(prefix)));
      List<String> deleted =
          target.client().delete(path.toString(), WritersResponse.Deleted.class).deleted();
      target.print(deleted.stream().map(writer -> "deleted " + writer).toList());
      Stream.concat(
              writers.stream().filter(writer -> !deleted.contains(writer)),
              prefixes.stream()
                  .filter(prefix -> deleted.stream().noneMatch(id -> id.startsWith(prefix))))
          .forEach(given ->
              target.warn("'" + given + "' selects no writer; see 'collections writers list'"));
    }
  }
}
