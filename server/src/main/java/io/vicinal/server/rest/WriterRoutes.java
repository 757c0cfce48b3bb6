package io.vicinal.server.rest;

import static io.vicinal.server.rest.CollectionRoutes.COLLECTION;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.ClusterAdmin;
import io.vicinal.core.access.Role;
import io.vicinal.protocol.transaction.WriterSelection;
import io.vicinal.protocol.transaction.WritersResponse;
import io.vicinal.server.access.Caller;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/** Lists and deletes the writers of a collection's transactions. */
final class WriterRoutes {
  private final Function<Caller, VectorDatabase> database;
  private final Supplier<ClusterAdmin> admin;

  WriterRoutes(Function<Caller, VectorDatabase> database, Supplier<ClusterAdmin> admin) {
    this.database = database;
    this.admin = admin;
  }

  List<Route> routes() {
    return List.of(
        Route.get(COLLECTION + "/writers", this::list),
        Route.delete(COLLECTION + "/writers", this::delete));
  }

  private void list(Exchange exchange) {
    exchange.allowParameters();
    // Checks the caller's rights, and resolves an alias.
    String name = database.apply(exchange.caller()).collection(exchange.collectionName()).name();
    exchange.answer(200, ofCollection(name, () -> admin.get().writers(name)));
  }

  private void delete(Exchange exchange) {
    String name = database.apply(exchange.caller()).collection(exchange.collectionName()).name();
    exchange.caller().require(Role.ADMIN, name);
    exchange.allowParameters("writer", "prefix");
    WriterSelection selection =
        new WriterSelection(exchange.parameters("writer"), exchange.parameters("prefix"));
    List<String> deleted = ofCollection(name, () -> admin.get().deleteWriters(name, selection));
    exchange.answer(200, new WritersResponse.Deleted(deleted));
  }

  private static <T> T ofCollection(String name, Supplier<T> call) {
    try {
      return call.get();
    } catch (VicinalException e) {
      if (e.code() != ErrorCode.UNKNOWN_COLLECTION) {
        throw e;
      }
      // The cause lists all collections, which the caller may not be allowed to know.
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "'" + name + "' has no writers; expected a collection, not a snapshot or a federation",
          e);
    }
  }
}
