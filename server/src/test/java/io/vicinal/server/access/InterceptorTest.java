package io.vicinal.server.access;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.RecordId;
import io.vicinal.api.ShardContents;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.core.access.ApiKey;
import io.vicinal.core.access.Role;
import io.vicinal.protocol.ShardList;
import io.vicinal.protocol.ShardList.ShardDescription;
import io.vicinal.server.flight.collection.BatchCollection;
import io.vicinal.server.flight.collection.BatchDatabase;
import io.vicinal.server.metrics.Meter;
import io.vicinal.server.metrics.NodeMetrics;
import io.vicinal.testkit.ExactDatabase;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class InterceptorTest {
  private static final List<VectorRecord> RECORDS =
      List.of(VectorRecord.of(RecordId.of(1), "v", DenseVector.of(1, 0)));

  private final NodeMetrics metrics = NodeMetrics.create("0", Optional::empty, List::of);
  private final VectorDatabase stored = new ExactDatabase();
  private final VectorCollection books = stored.createCollection(spec("books"));

  @Test
  void hasAnEntryForEveryOperation() {
    assertThat(CollectionOperations.RECORDS.missing()).isEmpty();
    assertThat(CollectionOperations.BATCHES.missing()).isEmpty();
    assertThat(DatabaseOperations.TABLE.missing()).isEmpty();
  }

  @Test
  void refusesAnOperationWithoutAnEntryEvenToAnAdmin() {
    VectorCollection unlisted =
        as(Role.ADMIN, ApiKey.ALL).intercept(new OperationTable<>(VectorCollection.class), books);

    assertRefused(ErrorCode.INTERNAL, unlisted::flush, "VectorCollection.flush()", "no role");
    assertRefused(ErrorCode.INTERNAL, () -> unlisted.upsert(RECORDS), "upsert(List)");
    assertThat(books.count(Optional.empty())).isZero();
  }

  @Test
  void refusesAnEntryThatIsUnknownAmbiguousOrRepeated() {
    OperationTable<VectorDatabase> table =
        new OperationTable<>(VectorDatabase.class).add("close", Call::proceed, Meter.UNMEASURED);
    for (String method : List.of("open", "updateSchema", "close")) {
      assertThatThrownBy(() -> table.add(method, Call::proceed, Meter.UNMEASURED))
          .hasMessageStartingWith("Cannot add '" + method + "'");
    }
  }

  @Test
  void checksEveryViewOfACollectionAndMeasuresOnlyPermittedCalls() {
    Interceptor reader = as(Role.READ, "books");
    for (VectorCollection view :
        List.of(
            reader.records("books"),
            reader.database().collection("books").atSchema(0),
            reader.collection("books").atSchema(0).collection())) {
      assertRefused(ErrorCode.FORBIDDEN, () -> view.upsert(RECORDS), "role write");
    }
    as(Role.WRITE, "books").records("books").atSchema(0).upsert(RECORDS);

    assertThat(metrics.expose(null).body())
        .contains("vicinal_operation_duration_seconds_count{operation=\"write\"} 1\n")
        .doesNotContain("FORBIDDEN");
  }

  @Test
  void tellsTheNodesOfShardsOnlyToKeysForAllCollections() {
    assertThat(nodesShownTo(ApiKey.ALL)).containsExactly("a");
    assertThat(nodesShownTo("books")).isEmpty();
  }

  private List<String> nodesShownTo(String collections) {
    ShardContents empty = new ShardContents(0, List.of(), Map.of());
    ShardList placed = new ShardList(List.of(new ShardDescription(0, List.of("a"), empty)));
    // A standalone node names no nodes, and nothing else is asked of this collection.
    Class<?>[] type = {BatchCollection.class};
    Object inCluster =
        Proxy.newProxyInstance(type[0].getClassLoader(), type, (self, method, arguments) -> placed);
    return as(Role.READ, collections)
        .intercept(CollectionOperations.BATCHES, (BatchCollection) inCluster)
        .describeShards()
        .shards()
        .get(0)
        .nodes();
  }

  private Interceptor as(Role role, String collections) {
    ApiKey key = new ApiKey("k", role, List.of(collections), ApiKey.hashOf("k"), Instant.EPOCH);
    return new Interceptor(
        BatchDatabase.ofRecords(stored),
        new Caller(() -> Optional.of(key)),
        metrics,
        name -> {
          throw new AssertionError(name);
        });
  }

  private static CollectionSpec spec(String name) {
    return CollectionSpec.of(
        name,
        new CollectionSchema(
            IdType.INT64, List.of(VectorField.of("v", 2, Metric.EUCLIDEAN)), List.of()));
  }
}
