package io.vicinal.server.cli.collection;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ElementType;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VectorField;
import io.vicinal.api.internal.error.Invalid;
import io.vicinal.protocol.collection.CollectionDefinition;
import io.vicinal.protocol.collection.CollectionDescription;
import io.vicinal.protocol.collection.SchemaUpdate;
import io.vicinal.protocol.json.TypeNames;
import io.vicinal.server.cli.collection.ColumnFlags.Assignment;
import io.vicinal.server.cli.connection.NodeClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Changes the columns of a collection, all or none. */
@Command(
    name = "alter",
    description = {
      "Drops, renames, widens and adds columns in one step, in that order.",
      "A PATH is a column, or a field of a struct as in author.name. Write a"
          + " name that has a dot or a colon in double quotes."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  vicinal collections alter books --rename title:heading --widen year:int64",
      "  vicinal collections alter books --drop note --add author.born:int32 --yes"
    })
final class AlterCommand extends NamedCollectionCommand {
  @Option(names = "--drop", paramLabel = "PATH", description = "Drop a column and its values.")
  private List<String> drops = List.of();

  @Option(names = "--rename", paramLabel = "PATH:NAME", description = "Rename a column.")
  private List<String> renames = List.of();

  @Option(
      names = "--widen",
      paramLabel = "PATH:TYPE",
      description =
          "Change a column, or the components of a vector, to a wider type that holds all values of"
              + " the old type.")
  private List<String> widenings = List.of();

  @Option(names = "--nullable", paramLabel = "PATH", description = "Make a column nullable.")
  private List<String> nullable = List.of();

  @Option(names = "--add", paramLabel = "PATH:TYPE", description = "Add a nullable attribute.")
  private List<String> attributes = List.of();

  @Option(
      names = "--add-vector",
      paramLabel = "FIELD:DIMENSION:METRIC",
      description = "Add a nullable vector field.")
  private List<String> vectors = List.of();

  @Option(
      names = ColumnFlags.PRECISION,
      paramLabel = "FIELD:float16",
      description =
          "Store an added vector field as float16, which rounds the components and halves their"
              + " size. Default: float32.")
  private List<String> precisions = List.of();

  @Option(
      names = "--yes",
      description = "Confirm --drop. Only restoring a snapshot can undo a drop.")
  private boolean confirmed;

  @Override
  public void run() {
    List<SchemaChange> before = target.usage(this::dropsAndRenames);
    NodeClient client = target.client();
    String path = target.path(name) + "/schema";
    CollectionDefinition present = client.get(path, CollectionDefinition.class);
    CollectionSchema renamed =
        SchemaChange.applyAll(present.collection().toSpec().schema(), before);
    List<SchemaChange> changes = new ArrayList<>(before);
    changes.addAll(target.usage(() -> otherChanges(renamed)));
    SchemaUpdate update =
        SchemaUpdate.of(changes).onlyFor(Objects.requireNonNull(present.schemaId()));
    CollectionDescription altered = client.post(path, update, CollectionDescription.class);
    target.print(TableDescription.lines(altered.collection().toSpec().schema()));
  }

  private List<SchemaChange> dropsAndRenames() {
    if (!precisions.isEmpty() && vectors.isEmpty()) {
      throw Invalid.argument(
          "flag --precision without --add-vector; a field keeps its precision,"
              + " so add one of the other");
    }
    if (Stream.of(drops, renames, widenings, nullable, attributes, vectors)
        .allMatch(List::isEmpty)) {
      throw Invalid.argument(
          "no change; expected --drop, --rename, --widen, --nullable, --add or --add-vector");
    }
    if (!drops.isEmpty() && !confirmed) {
      throw Invalid.argument("dropping " + drops + " removes their values; confirm with --yes");
    }
    List<SchemaChange> changes = new ArrayList<>();
    drops.forEach(text -> changes.add(new SchemaChange.Drop(ColumnFlags.path("--drop", text))));
    for (String text : renames) {
      Assignment parts = ColumnFlags.assignment("--rename", text, "PATH:NAME, as in title:heading");
      changes.add(new SchemaChange.Rename(parts.path(), ColumnFlags.unquoted(parts.value())));
    }
    return changes;
  }

  private List<SchemaChange> otherChanges(CollectionSchema schema) {
    List<SchemaChange> changes = new ArrayList<>();
    for (String text : widenings) {
      Assignment parts = ColumnFlags.assignment("--widen", text, "PATH:TYPE, as in year:int64");
      changes.add(ColumnFlags.of("--widen", text, () -> widening(parts, schema)));
    }
    for (String text : nullable) {
      changes.add(new SchemaChange.MakeNullable(ColumnFlags.path("--nullable", text)));
    }
    for (String text : attributes) {
      Assignment parts = ColumnFlags.assignment("--add", text, "PATH:TYPE, as in pages:int32");
      changes.add(ColumnFlags.of("--add", text, () -> addition(parts)));
    }
    for (VectorField field : ColumnFlags.vectors("--add-vector", vectors, precisions)) {
      changes.add(new SchemaChange.Add(field.asNullable()));
    }
    return changes;
  }

  private static SchemaChange widening(Assignment parts, CollectionSchema schema) {
    boolean isVector =
        schema.vectorFields().stream().anyMatch(each -> parts.path().equals(List.of(each.name())));
    return isVector
        ? new SchemaChange.WidenVector(
            parts.path().get(0), TypeNames.parse(ElementType.class, parts.value()))
        : new SchemaChange.Widen(parts.path(), TypeNames.attributeType(parts.value()));
  }

  private static SchemaChange addition(Assignment parts) {
    int last = parts.path().size() - 1;
    return new SchemaChange.Add(
        parts.path().subList(0, last),
        new Attribute(parts.path().get(last), TypeNames.attributeType(parts.value())));
  }
}
