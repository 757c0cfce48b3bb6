package io.vicinal.server.cli.collection;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.IdType;
import io.vicinal.api.PrimaryKey;
import io.vicinal.api.TableColumn;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.error.Invalid;
import io.vicinal.protocol.collection.AttachmentJson;
import io.vicinal.protocol.collection.CollectionDescription;
import io.vicinal.protocol.collection.CollectionJson;
import io.vicinal.protocol.collection.CollectionList;
import io.vicinal.protocol.collection.CollectionReference;
import io.vicinal.protocol.collection.NewName;
import io.vicinal.protocol.json.Json;
import io.vicinal.protocol.json.TypeNames;
import io.vicinal.server.cli.connection.NodeClient;
import io.vicinal.server.cli.connection.NodeCommand;
import io.vicinal.server.cli.connection.NodeTarget;
import io.vicinal.server.cli.convention.CommandGroup;
import io.vicinal.server.cli.convention.ExitCodes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Looks at the collections of a running node, makes and removes them. */
@Command(
    name = "collections",
    description = "Lists, describes, creates, alters and drops collections of a running node.",
    footer = {
      "  vicinal collections create books --vector summary:384:cosine --attribute title:string",
      "  vicinal collections list",
      "  vicinal collections describe books --node http://127.0.0.1:8740"
    },
    subcommands = {
      CollectionsCommand.ListAll.class,
      CollectionsCommand.Describe.class,
      CollectionsCommand.Create.class,
      FederateCommand.class,
      AttachCommand.class,
      PromoteCommand.class,
      AlterCommand.class,
      CollectionsCommand.Rename.class,
      ChangeModelCommand.class,
      CompactCommand.class,
      PurgeCommand.class,
      BackfillCommand.class,
      WritersCommand.class,
      CollectionsCommand.Drop.class,
      UndropCommand.class,
      DroppedCommand.class
    })
public final class CollectionsCommand extends CommandGroup {
  private static final String COLLECTIONS = NodeTarget.COLLECTIONS;

  /** Names them. */
  @Command(
      name = "list",
      description = "Lists the collections, one per line.",
      footer = "  vicinal collections list")
  static final class ListAll extends NodeCommand {
    @Override
    public void run() {
      target.print(target.client().get(COLLECTIONS, CollectionList.class).collections());
    }
  }

  /** Shows one. */
  @Command(
      name = "describe",
      description = "Prints a collection's schema and statistics as JSON.",
      footer = "  vicinal collections describe books")
  static final class Describe extends NamedCollectionCommand {
    @Option(names = "--table", description = "Print one line for each column instead of JSON.")
    private boolean table;

    @Override
    public void run() {
      CollectionDescription answer =
          target.client().get(target.path(name), CollectionDescription.class);
      target.print(
          table
              ? TableDescription.lines(answer.collection().toSpec().schema())
              : List.of(Json.writeTree(answer).toPrettyString()));
    }
  }

  /** Makes one. */
  @Command(
      name = "create",
      description = "Creates an empty collection.",
      footer = {
        "  vicinal collections create books --vector summary:384:cosine \\",
        "      --attribute title:string --attribute year:int32"
      })
  static final class Create extends NodeCommand {
    @Parameters(paramLabel = "NAME", description = "The new collection.")
    private String name;

    @Option(
        names = "--vector",
        required = true,
        paramLabel = "FIELD:DIMENSION:METRIC",
        description =
            "A vector field. The metrics are cosine, euclidean, dot and manhattan. Append :float16"
                + " or :float64 to set the type in which tables show the vector's components.")
    @SuppressWarnings("NullAway.Init") // Set by picocli before the command runs.
    private List<String> vectors;

    @Option(
        names = ColumnFlags.PRECISION,
        paramLabel = "FIELD:float16",
        description =
            "Store a vector field as float16, which rounds the components and halves their size."
                + " Default: float32.")
    private List<String> precisions = List.of();

    @Option(
        names = "--attribute",
        paramLabel = "FIELD:TYPE",
        description = "An attribute, as in title:string, tags:list<string> or price:decimal(9,2).")
    private List<String> attributes = List.of();

    @Option(
        names = "--id",
        paramLabel = "TYPE",
        description = "The type of the key column id: int64 or string. Default: int64.")
    private @Nullable String idType;

    @Option(
        names = "--key",
        paramLabel = "FIELD",
        description =
            "An attribute to use as the primary key instead of id. Repeat the option for a"
                + " composite key.")
    private List<String> key = List.of();

    @Option(
        names = "--not-null",
        paramLabel = "FIELD",
        description = "An attribute that is NOT NULL.")
    private List<String> notNull = List.of();

    @Option(
        names = "--nullable",
        paramLabel = "FIELD",
        description = "A vector field that a record may lack.")
    private List<String> nullable = List.of();

    @Option(
        names = "--order",
        paramLabel = "FIELD",
        split = ",",
        description =
            "All columns, in the order in which tables show them. Default: id, vectors,"
                + " attributes.")
    private List<String> order = List.of();

    @Option(
        names = "--shards",
        paramLabel = "N",
        defaultValue = "1",
        description = "Number of hash partitions; see 'cluster split'. Default: 1.")
    private int shards;

    @Option(
        names = "--partition-key",
        paramLabel = "FIELD",
        description =
            "The attribute that decides a record's shard, so that a filter on the attribute reads"
                + " only one shard. Writes are cheapest if the attribute is also a --key.")
    private @Nullable String partitionKey;

    @Option(
        names = "--version-field",
        paramLabel = "FIELD",
        description =
            "An int32, int64 or timestamp attribute that orders writes: the highest"
                + " version of a record wins.")
    private @Nullable String versionField;

    @Override
    public void run() {
      CollectionJson document = target.usage(this::document);
      target.client().post(COLLECTIONS, document, CollectionDescription.class);
      target.print("created " + name);
    }

    private CollectionJson document() {
      Map<String, TableColumn> columns = new LinkedHashMap<>();
      if (key.isEmpty()) {
        IdType type =
            idType == null
                ? IdType.INT64
                : ColumnFlags.of(
                    "--id",
                    idType,
                    () -> TypeNames.parse(IdType.class, Objects.requireNonNull(idType)));
        columns.put(CollectionSchema.ID, PrimaryKey.of(CollectionSchema.ID, type).columns().get(0));
      } else if (idType != null) {
        throw Invalid.argument(
            "flags --id and --key; expected one of them: an attribute gives a key its type");
      }
      for (VectorField given : ColumnFlags.vectors("--vector", vectors, precisions)) {
        VectorField field = nullable.contains(given.name()) ? given.asNullable() : given;
        requireNew("--vector", field.name(), columns.put(field.name(), field));
      }
      for (String text : attributes) {
        Attribute field = ColumnFlags.attribute("--attribute", text);
        field = notNull.contains(field.name()) ? field.notNull() : field;
        requireNew("--attribute", field.name(), columns.put(field.name(), field));
      }
      requireKind("--nullable", nullable, VectorField.class, columns);
      requireKind("--not-null", notNull, Attribute.class, columns);
      CollectionSchema schema =
          CollectionSchema.ofTable(
              List.copyOf(columns.values()), key.isEmpty() ? List.of(CollectionSchema.ID) : key);
      if (!order.isEmpty()) {
        schema = schema.withLayout(schema.layout().withOrder(order));
      }
      schema = versionField == null ? schema : schema.withVersionField(versionField);
      schema = partitionKey == null ? schema : schema.withPartitionKey(partitionKey);
      return CollectionJson.of(new CollectionSpec(name, schema, shards));
    }

    private static void requireKind(
        String flag, List<String> names, Class<?> kind, Map<String, TableColumn> columns) {
      List<String> possible =
          columns.values().stream().filter(kind::isInstance).map(TableColumn::name).toList();
      if (!possible.containsAll(names)) {
        throw Invalid.argument("flag " + flag + " " + names + "; expected some of " + possible);
      }
    }

    private static void requireNew(String flag, String field, @Nullable Object former) {
      if (former != null) {
        throw Invalid.argument(
            "flag " + flag + " has field '" + field + "' twice; expected each field once");
      }
    }
  }

  /** Renames one. */
  @Command(
      name = "rename",
      description =
          "Renames a collection. Aliases are updated to the new name, but API keys are not.",
      footer = "  vicinal collections rename books novels")
  static final class Rename extends NamedCollectionCommand {
    @Parameters(
        index = "1",
        paramLabel = "NEW_NAME",
        description = "The new name of the collection.")
    private String newName;

    @Override
    public void run() {
      target
          .client()
          .post(target.path(name) + "/rename", new NewName(newName), CollectionDescription.class);
      target.print("renamed " + name + " to " + newName);
    }
  }

  /** Removes one. */
  @Command(
      name = "drop",
      description =
          "Drops a collection. The drop is permanent unless data.drop-retention is set on the"
              + " node.",
      footer = "  vicinal collections drop books --yes")
  static final class Drop extends NamedCollectionCommand {
    @Option(names = "--yes", description = "Confirm the drop.")
    private boolean confirmed;

    @Option(
        names = "--purge",
        description = "Delete the collection permanently now, regardless of data.drop-retention.")
    private boolean purge;

    @Override
    public void run() {
      NodeClient client = target.client();
      if (!confirmed) {
        throw Invalid.argument("dropping '" + name + "' " + effect(client));
      }
      client.delete(target.path(name) + (purge ? "?purge=true" : ""), CollectionReference.class);
      target.print("dropped " + name);
    }

    /** A collection that is damaged cannot be described; it can be dropped all the same. */
    private String effect(NodeClient client) {
      try {
        CollectionDescription described =
            client.get(target.path(name), CollectionDescription.class);
        AttachmentJson attached = described.attachment();
        if (attached != null) {
          return "detaches it, and leaves " + attached.location() + " as it is; confirm with --yes";
        }
        String removed =
            described.members() == null
                ? described.statistics().records() + " records"
                : "the federation, but no record of its members,";
        boolean mayBeKept = !purge && described.members() == null;
        String unless = mayBeKept ? ", unless the node has data.drop-retention" : "";
        return "removes " + removed + " for ever" + unless + "; confirm with --yes";
      } catch (VicinalException e) {
        if (ExitCodes.of(e.code()) != ExitCodes.DAMAGED) {
          throw e;
        }
        return "removes its records and snapshots from every node for ever, with any sound"
            + " replicas. This node reports: "
            + e.getMessage()
            + ". To drop it anyway, confirm with --yes";
      }
    }
  }
}
