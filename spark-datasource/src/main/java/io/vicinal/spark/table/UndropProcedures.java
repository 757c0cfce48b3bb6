package io.vicinal.spark.table;

import io.vicinal.api.DroppedCollection;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.spark.connection.CachedReads;
import io.vicinal.spark.connection.CollectionNames;
import io.vicinal.spark.connection.Connections;
import io.vicinal.spark.table.SystemProcedure.Arguments;
import io.vicinal.spark.table.SystemProcedure.Parameter;
import java.util.List;
import java.util.OptionalLong;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.types.StructType;

/**
 * Lists and brings back the dropped collections that a node retains. As for a drop, a name must be
 * spelled exactly.
 */
record UndropProcedures(CollectionNames names) {
  private static final Parameter COLLECTION = SystemProcedure.text("collection");
  private static final Parameter NEW_COLLECTION = SystemProcedure.optionalText("new_collection");
  private static final Parameter ID = SystemProcedure.optionalText("id");

  List<SystemProcedure> all() {
    return List.of(
        new SystemProcedure(
            "list_dropped",
            "lists the dropped and replaced collections that can be brought back",
            List.of(),
            StructType.fromDDL(
                "name STRING NOT NULL, id BIGINT NOT NULL, replaced BOOLEAN NOT NULL,"
                    + " dropped_at TIMESTAMP NOT NULL, expires_at TIMESTAMP NOT NULL"),
            arguments ->
                database().droppedCollections().stream().map(UndropProcedures::row).toList()),
        new SystemProcedure(
            "undrop",
            "brings back a dropped or replaced collection, by default the last of its name",
            List.of(COLLECTION, NEW_COLLECTION, ID),
            new StructType(),
            this::undrop));
  }

  private static Row row(DroppedCollection dropped) {
    return RowFactory.create(
        dropped.name(), dropped.id(), dropped.replaced(), dropped.droppedAt(), dropped.expiresAt());
  }

  private List<Row> undrop(Arguments arguments) {
    String name = names.unqualified(arguments.text(COLLECTION));
    String newName = arguments.findText(NEW_COLLECTION).map(names::unqualified).orElse(name);
    OptionalLong id = arguments.findText(ID).stream().mapToLong(UndropProcedures::id).findAny();
    database().undropCollection(name, id, newName);
    CachedReads.refresh(names.connection(), newName);
    return List.of();
  }

  private static long id(String text) {
    if (!text.matches("[0-9]{1,18}")) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "Cannot undrop id '%s'; expected a number that list_dropped returns"
              .formatted(Printable.of(text)));
    }
    return Long.parseLong(text);
  }

  private RemoteDatabase database() {
    return Connections.to(names.connection());
  }
}
