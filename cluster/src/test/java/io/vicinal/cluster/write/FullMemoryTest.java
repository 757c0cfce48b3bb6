package io.vicinal.cluster.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.IdType;
import io.vicinal.api.RecordId;
import io.vicinal.api.Storage;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.SimulatedDatabase;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.cluster.raft.SimulatedReplicatedLogs;
import io.vicinal.core.memory.Demand;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.memory.MemoryPart;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A node whose memory is taken by fields with storage memory. */
class FullMemoryTest {
  private static final CollectionSchema IN_MEMORY =
      new CollectionSchema(
          IdType.INT64,
          List.of(Points.SCHEMA.vectorField("v").with(Storage.MEMORY)),
          Points.SCHEMA.attributes());

  private final MemoryBudget budget = MemoryBudget.ofHeap(256 << 20);
  private final ShardedDatabase database =
      SimulatedDatabase.open(
          ShardedOptions.within(budget).withThreads(1, 1), SimulatedReplicatedLogs.create());
  private final ShardedCollection points =
      database.createCollection(new CollectionSpec("points", IN_MEMORY, 2));

  @BeforeEach
  void fill() {
    points.write(Points.upserts(0, 20, 1));
    budget.addDemand(new Demand(0, budget.limit(MemoryPart.SEALED)));
  }

  @AfterEach
  void close() {
    database.close();
  }

  @Test
  void refusesNewRowsAndTakesDeletesAndDrops() {
    assertRefused(() -> points.write(Points.upserts(20, 40, 2)));
    assertRefused(() -> points.commit(new TransactionId("loader", 1), Points.upserts(20, 40, 2)));

    points.delete(List.of(RecordId.of(0), RecordId.of(1)));

    assertThat(Points.census(points)).isEqualTo(Map.of(1L, 18L));
    database.dropCollection("points");
    assertThat(database.collectionNames()).isEmpty();
  }

  @Test
  void theRemedyThatTheRefusalNamesWorks() {
    VectorCollection altered = database.alterCollection("points", Points.SCHEMA);

    altered.write(Points.upserts(20, 40, 2));

    assertThat(Points.census(altered)).isEqualTo(Map.of(1L, 20L, 2L, 20L));
  }

  private static void assertRefused(ThrowingCallable write) {
    assertThatThrownBy(write)
        .isInstanceOfSatisfying(
            VicinalException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.OVERLOADED))
        .hasMessageContainingAll("not enough memory", "storage to 'auto'");
  }
}
