package io.vicinal.server.access;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.model.TextScorer;
import io.vicinal.cluster.backup.EmbeddingCheckpoint;
import io.vicinal.core.access.Role;
import io.vicinal.server.flight.call.CallPermit;
import io.vicinal.server.flight.collection.AliasTable;
import io.vicinal.server.flight.collection.BatchCollection;
import io.vicinal.server.flight.collection.BatchDatabase;
import io.vicinal.server.metrics.NodeMetrics;
import io.vicinal.server.metrics.Operation;
import io.vicinal.server.rerank.RerankStage;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Authorizes and measures the operations of one caller, over both REST and Flight. Thread safe.
 *
 * <p>The caller gets only proxies of the database and its collections. A proxy looks up each call
 * in {@link DatabaseOperations} or {@link CollectionOperations}, and refuses a call that has no
 * entry. The role is checked first, so the metrics of an operation leave out forbidden calls.
 */
public final class Interceptor implements BatchDatabase {
  private static final Object[] NO_ARGUMENTS = {};

  private final BatchDatabase inner;
  private final Caller caller;
  private final NodeMetrics metrics;
  private final Function<String, TextScorer> rerankers;

  /** Creates the caller's view of a database. The function finds a reranking model by its name. */
  public Interceptor(
      BatchDatabase inner,
      Caller caller,
      NodeMetrics metrics,
      Function<String, TextScorer> rerankers) {
    this.rerankers = rerankers;
    this.inner = inner;
    this.caller = caller;
    this.metrics = metrics;
  }

  @Override
  public VectorDatabase database() {
    // Only a caller who may create a federation or an attachment may drop one.
    return intercept(
        DatabaseOperations.TABLE,
        inner.checkingExternalDrops(caller::requireEverything).database());
  }

  @Override
  public BatchCollection collection(String given) {
    return intercept(CollectionOperations.BATCHES, open(given, inner::collection));
  }

  /**
   * Opens a collection by a name or an alias, for a caller who may read it. The lookup can bring
   * the node's catalog up to date, so it is repeated if the alias has moved by then.
   */
  <T> T open(String given, Function<String, T> lookup) {
    String name = inner.resolve(given);
    caller.require(Role.READ, name, given);
    try {
      T found = find(name, () -> lookup.apply(name));
      if (name.equals(given) || name.equals(inner.resolve(given))) {
        return found;
      }
    } catch (VicinalException e) {
      if (e.code() != ErrorCode.UNKNOWN_COLLECTION || name.equals(inner.resolve(given))) {
        throw e;
      }
    }
    return open(given, lookup);
  }

  @Override
  public EmbeddingCheckpoint embeddingCheckpoint(String collection) {
    caller.require(Role.WRITE, collection);
    if (!inner.database().collectionNames().contains(collection)) {
      // Otherwise a writer could create any number of hidden collections.
      caller.require(Role.ADMIN, collection);
    }
    return inner.embeddingCheckpoint(collection);
  }

  @Override
  public AliasTable aliases() {
    return new GuardedAliases(inner.aliases(), caller);
  }

  @Override
  public CallPermit permit() {
    return caller;
  }

  Caller caller() {
    return caller;
  }

  NodeMetrics metrics() {
    return metrics;
  }

  /** The time of a model counts as an operation of its own, beside the search of its candidates. */
  RerankStage rerankStage() {
    return new RerankStage(name -> {
      TextScorer model = rerankers.apply(name);
      return (query, texts) -> metrics.measure(Operation.RERANK, () -> model.score(query, texts));
    });
  }

  String resolveAlias(String name) {
    return inner.resolveLatest(name);
  }

  /** Runs a lookup. If the collection is unknown, the error lists only readable collections. */
  <T> T find(String name, Supplier<T> lookup) {
    try {
      return lookup.get();
    } catch (VicinalException e) {
      if (e.code() != ErrorCode.UNKNOWN_COLLECTION) {
        throw e;
      }
      String collection = SnapshotAddress.parse(name).map(SnapshotAddress::collection).orElse(name);
      throw new VicinalException(
          ErrorCode.UNKNOWN_COLLECTION,
          "no collection '" + collection + "'; the collections are " + database().collectionNames(),
          e);
    }
  }

  /** Returns a proxy that runs each call of the target as the table says. */
  <T> T intercept(OperationTable<T> table, T target) {
    Class<T> type = table.type();
    @SuppressWarnings("ReferenceEquality") // The proxy's equals would call this handler again.
    InvocationHandler handler =
        (proxy, method, given) -> {
          Object[] arguments = given == null ? NO_ARGUMENTS : given;
          if (method.getDeclaringClass() == Object.class) {
            return method.getName().equals("equals")
                ? proxy == arguments[0]
                : method.invoke(target);
          }
          if (table.isDerived(method)) {
            return InvocationHandler.invokeDefault(proxy, method, arguments);
          }
          OperationTable.Entry<T> entry = table.entry(method);
          return entry
              .guard()
              .run(new Call<>(this, type.cast(proxy), target, method, arguments, entry.meter()));
        };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  /** Puts a proxy in front of a collection that a method has returned. */
  Object interceptResult(Method method, Object result) {
    if (VectorCollection.class.isAssignableFrom(method.getReturnType())) {
      return intercept(CollectionOperations.RECORDS, (VectorCollection) result);
    }
    if (BatchCollection.class.isAssignableFrom(method.getReturnType())) {
      return intercept(CollectionOperations.BATCHES, (BatchCollection) result);
    }
    return result;
  }
}
