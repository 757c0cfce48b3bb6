package io.vicinal.spark.checkpoint;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.Projection;
import io.vicinal.api.ReadLevel;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.RecordId;
import io.vicinal.api.StagedName;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.model.EmbeddingCache;
import io.vicinal.api.internal.rules.PurgeRules;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.protocol.collection.EmbeddingCheckpointRequest;
import io.vicinal.spark.connection.ConnectionSettings;
import io.vicinal.spark.connection.Connections;
import java.nio.ByteBuffer;
import java.nio.FloatBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** Holds the embedding checkpoint of a collection on its nodes, as a hidden collection. */
public record CheckpointCollection(ConnectionSettings connection, String collection)
    implements SyncCheckpoint.Storage {
  /** As long as a node allows, because a first load can take days. */
  private static final Duration LONGEST = Duration.ofDays(7);

  /** How far the clock of an executor may be behind that of a node. */
  private static final Duration CLOCK_SKEW = Duration.ofMinutes(5);

  @Override
  public SyncCheckpoint.Tasks open(CollectionSpec spec, int dimension) {
    Duration keep =
        PurgeRules.within(spec.schema())
            .map(within -> within.dividedBy(2))
            .filter(half -> half.compareTo(LONGEST) < 0)
            .orElse(LONGEST);
    ConnectionSettings nodes = connection;
    String name = collection;
    int shards = spec.shards();
    String hidden = Connections.to(nodes).openEmbeddingCheckpoint(name, shards, keep);
    return () -> new Records(nodes, hidden, shards, keep);
  }

  @Override
  public void drop() {
    Connections.to(connection).dropEmbeddingCheckpoint(collection);
  }

  @Override
  public boolean expires() {
    return true;
  }

  private static final class Records implements EmbeddingCache {
    private final ConnectionSettings connection;
    private final int shards;
    private final Duration keep;
    private String hidden;

    Records(ConnectionSettings connection, String hidden, int shards, Duration keep) {
      this.connection = connection;
      this.hidden = hidden;
      this.shards = shards;
      this.keep = keep;
    }

    @Override
    public Map<String, float[]> find(Set<String> keys) {
      ReadOptions latest = ReadOptions.of(ReadLevel.LINEARIZABLE);
      List<RecordId> ids = keys.stream().map(RecordId::of).toList();
      Map<String, float[]> found = new HashMap<>();
      for (int first = 0; first < ids.size(); first += VECTORS_PER_SAVE) {
        List<RecordId> some = ids.subList(first, Math.min(ids.size(), first + VECTORS_PER_SAVE));
        for (VectorRecord record : call(open -> open.reading(latest).get(some, Projection.ALL))) {
          if (record.attributes().get(EmbeddingCheckpointRequest.COLUMN)
              instanceof ByteBuffer bytes) {
            FloatBuffer components = bytes.duplicate().asFloatBuffer();
            float[] vector = new float[components.remaining()];
            components.get(vector);
            found.put(record.id().toString(), vector);
          }
        }
      }
      return found;
    }

    @Override
    public void save(Map<String, float[]> vectors) {
      List<Mutation> upserts =
          vectors.entrySet().stream().map(each -> upsert(each.getKey(), each.getValue())).toList();
      call(open -> open.write(upserts));
    }

    private static Mutation upsert(String key, float[] vector) {
      ByteBuffer bytes = ByteBuffer.allocate(Float.BYTES * vector.length);
      bytes.asFloatBuffer().put(vector);
      return new Mutation.Upsert(
          new VectorRecord(
              RecordId.of(key),
              Map.of(),
              Map.of(),
              Map.of(EmbeddingCheckpointRequest.COLUMN, bytes)));
    }

    /** Replaces a checkpoint that has expired, but not one that was dropped with its collection. */
    private <T> T call(Function<RemoteCollection, T> request) {
      RemoteDatabase database = Connections.to(connection);
      try {
        return request.apply(database.collection(hidden));
      } catch (VicinalException e) {
        StagedName name = StagedName.parse(hidden).orElseThrow();
        if (e.code() != ErrorCode.UNKNOWN_COLLECTION
            || name.expiresAt().isAfter(Instant.now().plus(CLOCK_SKEW))) {
          throw e;
        }
        hidden = database.openEmbeddingCheckpoint(name.collection(), shards, keep);
        return request.apply(database.collection(hidden));
      }
    }
  }
}
