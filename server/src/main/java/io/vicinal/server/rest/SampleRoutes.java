package io.vicinal.server.rest;

import static io.vicinal.server.rest.CollectionRoutes.COLLECTION;

import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.cluster.admission.Remedy;
import io.vicinal.protocol.records.IdCodec;
import io.vicinal.protocol.records.SampleRequest;
import io.vicinal.protocol.records.VectorsRequest;
import io.vicinal.server.access.Caller;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.FloatBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Function;

/** What plots and recall estimates need: a random sample of ids, and their vectors as a matrix. */
final class SampleRoutes {
  private static final int MAX_MATRIX_BYTES = 16 << 20;

  /** Fixed, so that a plot of the same records looks the same again. */
  private static final long SEED = 1;

  private final Function<Caller, VectorDatabase> database;

  SampleRoutes(Function<Caller, VectorDatabase> database) {
    this.database = database;
  }

  List<Route> routes() {
    return List.of(
        Route.post(COLLECTION + "/sample", this::sample),
        Route.post(COLLECTION + "/records/vectors", this::vectors));
  }

  /** Reservoir sampling (Algorithm R) over a scan of the ids. */
  private void sample(Exchange exchange) {
    exchange.allowParameters();
    SampleRequest wanted = exchange.body(SampleRequest.class);
    VectorCollection collection = collection(exchange);
    SplittableRandom random = new SplittableRandom(SEED);
    List<RecordId> sample = new ArrayList<>();
    long seen = 0;
    try (RecordCursor cursor = collection.scan(wanted.toScan())) {
      while (cursor.hasNext()) {
        RecordId id = cursor.next().id();
        long place = random.nextLong(++seen);
        if (sample.size() < wanted.size()) {
          sample.add(id);
        } else if (place < sample.size()) {
          sample.set((int) place, id);
        }
      }
    }
    IdCodec codec = new IdCodec(collection.schema());
    exchange.stream(new SampleRequest.Answer(seen, sample.stream().map(codec::encode).toList()));
  }

  private void vectors(Exchange exchange) {
    exchange.advise(Remedy.GET);
    exchange.allowParameters();
    VectorsRequest wanted = exchange.body(VectorsRequest.class);
    VectorCollection collection = collection(exchange);
    int dimension = collection.schema().vectorField(wanted.field()).dimension();
    List<RecordId> ids = new IdCodec(collection.schema()).decode(wanted.ids());
    byte[] matrix = allocate(ids.size(), dimension);
    Map<RecordId, DenseVector> found = new HashMap<>();
    for (VectorRecord record : collection.get(ids, Projection.of(wanted.field()))) {
      record.vectors().values().forEach(vector -> found.put(record.id(), vector));
    }
    float[] absent = new float[dimension];
    Arrays.fill(absent, Float.NaN);
    FloatBuffer rows = ByteBuffer.wrap(matrix).order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer();
    for (RecordId id : ids) {
      DenseVector vector = found.get(id);
      rows.put(vector == null ? absent : vector.toArray());
    }
    exchange.answer(200, HttpCall.BINARY, matrix);
  }

  private static byte[] allocate(int rows, int dimension) {
    int most = MAX_MATRIX_BYTES / Float.BYTES / dimension;
    if (rows > most) {
      throw new VicinalException(
          ErrorCode.TOO_LARGE,
          rows + " ids; expected at most " + most + " in a request for dimension " + dimension);
    }
    int bytes = rows * dimension * Float.BYTES;
    RequestMeter.current().take(bytes);
    return new byte[bytes];
  }

  private VectorCollection collection(Exchange exchange) {
    return exchange.collectionIn(database.apply(exchange.caller()));
  }
}
