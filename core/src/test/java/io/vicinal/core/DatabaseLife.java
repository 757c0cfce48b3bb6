package io.vicinal.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.Storage;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.core.encryption.Encryption;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.PowerFailure;
import io.vicinal.core.log.LogOptions;
import io.vicinal.testkit.WriteHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The life of a database on a disk that may fail, and what must be there afterwards. */
final class DatabaseLife {
  static final CollectionSpec SPEC =
      CollectionSpec.of(
          "c",
          new CollectionSchema(
              IdType.STRING,
              List.of(VectorField.of("v", 2, Metric.EUCLIDEAN).with(Storage.MAPPED)),
              List.of(new Attribute("n", ScalarType.INT64))));
  private static final DatabaseOptions OPTIONS =
      DatabaseOptions.DEFAULT
          .withLog(LogOptions.DEFAULT.withFileBytes(4096))
          .withGrowingLimits(7, 1L << 20);
  private static final int WRITES = 12;

  /** Also the id of a record, in which each of its transactions leaves its number. */
  private static final String WRITER = "writer";

  /** What is done between the writes. */
  enum Workload {
    /** Segments are sealed when they are full, and now and then before. */
    WRITE,
    /** Segments are merged all the time, and memory is too short for their indexes. */
    COMPACT,
    /** Snapshots are made, deleted and brought back. */
    SNAPSHOT
  }

  private final Workload workload;
  private final Encryption encryption;
  private final WriteHistory history = new WriteHistory();
  private boolean creating;
  private boolean created;

  DatabaseLife(Workload workload) {
    this(workload, Encryption.NONE);
  }

  DatabaseLife(Workload workload, Encryption encryption) {
    this.workload = workload;
    this.encryption = encryption;
  }

  /**
   * Lives to the end.
   *
   * @param attempt runs a step, after which the next one comes
   */
  void live(FaultyDirectory disk, Consumer<Runnable> attempt) {
    EmbeddedDatabase database = open(disk);
    try {
      disk.whilePowered(() -> live(database, attempt));
    } catch (PowerFailure e) {
      closeAfter(e, database);
      throw e;
    }
    disk.whilePowered(() -> attempt.accept(database::close));
  }

  private void live(EmbeddedDatabase database, Consumer<Runnable> attempt) {
    creating = true;
    attempt.accept(() -> {
      database.createCollection(SPEC);
      created = true;
    });
    for (int i = 0; i < WRITES && created; i++) {
      int write = i;
      attempt.accept(() -> write(database.collection("c"), write));
      attempt.accept(() -> between(database, write));
    }
  }

  /** Every other write is a transaction. */
  private void write(EmbeddedCollection collection, int write) {
    List<Mutation> mutations = mutations(write);
    if (write % 2 == 0) {
      history.write(collection, mutations);
      return;
    }
    mutations.add(
        new Mutation.Upsert(
            new VectorRecord(
                RecordId.of(WRITER),
                Map.of("v", DenseVector.of(-1, write)),
                Map.of("n", (long) write))));
    history.commit(collection, new TransactionId(WRITER, write), mutations);
  }

  /** No number is there without its changes, and no changes without their number. */
  private static void checkWriter(EmbeddedCollection collection, String where) {
    List<VectorRecord> left = collection.get(List.of(RecordId.of(WRITER)), Projection.ALL);
    Object number = left.isEmpty() ? 0L : left.get(0).attributes().get("n");
    assertThat(number).as(where).isEqualTo(collection.lastCommitted(WRITER));
  }

  private static void closeAfter(PowerFailure cause, EmbeddedDatabase database) {
    try {
      database.close();
    } catch (RuntimeException | PowerFailure e) {
      cause.addSuppressed(e);
    }
  }

  private void between(EmbeddedDatabase database, int write) {
    EmbeddedCollection collection = database.collection("c");
    switch (workload) {
      case WRITE -> {
        if (write % 5 == 4) {
          collection.flush();
        }
      }
      case COMPACT -> {
        collection.flush();
        if (write % 3 == 2) {
          collection.compact();
        }
      }
      case SNAPSHOT -> {
        if (write % 3 == 1) {
          history.createSnapshot(collection, "s" + write);
        } else if (write == 6 && history.hasSnapshot("s1")) {
          history.deleteSnapshot(collection, "s1");
        } else if (write == 9 && history.hasSnapshot("s4")) {
          history.restore(database, "c", "s4");
        }
      }
    }
  }

  /** Checks a database that is open, unless its collection may not be there. */
  void check(EmbeddedDatabase database, String where) {
    if (database.collectionNames().contains("c")) {
      assertThat(creating).as(where).isTrue();
      history.check(database, "c", where);
      checkWriter(database.collection("c"), where);
    } else {
      assertThat(created).as(where).isFalse();
    }
  }

  /** Starts again on what is left, several times: what an opening leaves must be good, too. */
  void checkAfterRestarts(FaultyDirectory disk, int restarts, String where) {
    for (int opening = 1; opening <= restarts; opening++) {
      try (EmbeddedDatabase database = open(disk)) {
        check(database, where);
      }
    }
  }

  private EmbeddedDatabase open(FaultyDirectory disk) {
    DatabaseOptions options = OPTIONS.withEncryption(encryption);
    return open(disk, workload == Workload.COMPACT ? ScarceMemory.forSealed(options) : options);
  }

  static EmbeddedDatabase open(FaultyDirectory disk, Encryption encryption) {
    return open(disk, OPTIONS.withEncryption(encryption));
  }

  private static EmbeddedDatabase open(FaultyDirectory disk, DatabaseOptions options) {
    // No graph is built before its segment is sealed, so that every crash meets a tail.
    return EmbeddedDatabase.open(disk, options, DatabaseThreads.none(task -> {}));
  }

  private static List<Mutation> mutations(int write) {
    List<Mutation> mutations = new ArrayList<>();
    for (int j = 0; j < 3; j++) {
      int key = (3 * write + 5 * j) % 20;
      mutations.add(
          new Mutation.Upsert(
              new VectorRecord(
                  RecordId.of("k" + key),
                  Map.of("v", DenseVector.of(key, write)),
                  Map.of("n", (long) write))));
    }
    mutations.add(new Mutation.Delete(RecordId.of("k" + (write * 11) % 20)));
    return mutations;
  }
}
