import io.vicinal.api.Attribute;
import io.vicinal.api.ChangeRange;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.CommitMode;
import io.vicinal.api.DenseVector;
import io.vicinal.api.Existing;
import io.vicinal.api.FusedBranch;
import io.vicinal.api.FusedRequest;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.Projection;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.StagedPart;
import io.vicinal.api.Staging;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Makes a call for each kind of response, through the API of the first release, and prints what it
 * learns. Arguments: the Flight address of a node, and a free name for a collection.
 */
final class Tour {
  private Tour() {}

  public static void main(String[] arguments) {
    String name = arguments[1];
    try (RemoteDatabase database = RemoteDatabase.connect(arguments[0])) {
      List<VectorField> vectors = List.of(VectorField.of("v", 2, Metric.EUCLIDEAN));
      CollectionSchema schema = new CollectionSchema(IdType.INT64, vectors, List.of());
      write(database.createCollection(new CollectionSpec(name, schema, 2)));
      database.addAttributes(name, List.of(new Attribute("year", ScalarType.INT32)));

      RemoteCollection collection = database.collection(name, ReadOptions.DEFAULT);
      collection.createSnapshot("monday", Optional.empty());
      print("snapshot", collection.snapshots().get(0).records());
      print("changes", collection.changes().count(ChangeRange.upTo("monday")).inserted());
      print("shards", collection.shards().size());
      print("listed", database.collectionNames().contains(name));
      read(database.restoreCollection(name + "@monday", name, Existing.REPLACED));
    }
  }

  private static void write(RemoteCollection collection) {
    print("upserted", collection.upsert(List.of(record(1), record(2))).upserted());
    collection.commit(new TransactionId("loader", 7), List.of(new Mutation.Upsert(record(3))));
    print("committed", collection.lastCommitted("loader"));
    Staging staging = collection.staging();
    StagedPart part = staging.stage(List.of(new Mutation.Upsert(record(4))), Duration.ofHours(1));
    staging.commit(staging.claim("job"), 1, List.of(part), CommitMode.APPEND);
    print("deleted", collection.delete(List.of(RecordId.of(2))).deleted());
    collection.flush();
  }

  private static void read(RemoteCollection collection) {
    DenseVector query = DenseVector.of(3.25f, 0);
    SearchRequest request = SearchRequest.nearest("v", query, 2);
    SearchResult explained = collection.search(request.explain());
    print("nearest", explained.neighbors().stream().map(each -> each.record().id()).toList());
    print("explained", explained.statistics().explanation().isPresent());
    print("each", collection.searchEach(request, List.of(query, query)).size());
    FusedBranch branch = FusedBranch.of("v", query, 2);
    print("fused", collection.searchFused(FusedRequest.of(1, branch, branch)).neighbors().size());
    print("got", collection.get(List.of(RecordId.of(1)), Projection.ALL).size());
    List<VectorRecord> scanned = new ArrayList<>();
    try (RecordCursor cursor = collection.scan(ScanRequest.ALL)) {
      cursor.forEachRemaining(scanned::add);
    }
    print("scanned", scanned.size());
    print("records", collection.statistics().records());
  }

  private static VectorRecord record(int id) {
    return VectorRecord.of(RecordId.of(id), "v", DenseVector.of(id, 0));
  }

  private static void print(String what, Object value) {
    System.out.println(what + " " + value);
  }
}
