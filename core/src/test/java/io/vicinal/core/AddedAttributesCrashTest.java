package io.vicinal.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.Condition;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.ListType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.FaultyDirectory.Unsynced;
import io.vicinal.core.io.PowerFailure;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** An embedded collection gets an attribute while its disk fails. */
class AddedAttributesCrashTest {
  private static final CollectionSchema SCHEMA =
      new CollectionSchema(
          IdType.INT64, List.of(VectorField.of("v", 2, Metric.EUCLIDEAN)), List.of());

  /** With as many nodes as the columns of patches, for which an old record must not pass. */
  private static final List<Attribute> ADDED =
      List.of(
          new Attribute("tags", new ListType(ScalarType.STRING)),
          new Attribute("sold", ScalarType.BOOLEAN),
          new Attribute("year", ScalarType.INT64));

  private static final VectorRecord TAGGED =
      point(9).withAttributes(Map.of("tags", List.of("new")));

  private static VectorRecord point(long id) {
    return VectorRecord.of(RecordId.of(id), "v", DenseVector.of((float) id, 0));
  }

  private static EmbeddedDatabase open(FaultyDirectory disk) {
    return EmbeddedDatabase.open(disk, DatabaseOptions.DEFAULT, DatabaseThreads.none());
  }

  /** With a record in a segment and in a snapshot, and one that is only in the log. */
  private static FaultyDirectory loaded() {
    FaultyDirectory disk = FaultyDirectory.create();
    try (EmbeddedDatabase database = open(disk)) {
      EmbeddedCollection points = database.createCollection(CollectionSpec.of("points", SCHEMA));
      points.upsert(List.of(point(1)));
      points.createSnapshot("s", Optional.empty());
      points.write(List.of(new Mutation.Upsert(point(2), Condition.ABSENT)));
    }
    return disk;
  }

  private static List<VectorRecord> all(VectorCollection collection) {
    return collection.get(LongStream.range(0, 10).mapToObj(RecordId::of).toList(), Projection.ALL);
  }

  /** Returns the schema that the disk had. */
  private static CollectionSchema check(FaultyDirectory disk, List<VectorRecord> acknowledged) {
    CollectionSchema found;
    try (EmbeddedDatabase database = open(disk)) {
      found = database.collection("points").schema();
      assertThat(all(database.collection("points"))).isEqualTo(acknowledged);
      database.addAttributes("points", ADDED).upsert(List.of(TAGGED));
    }
    SoundFiles.check(disk, "with the attributes");
    try (EmbeddedDatabase database = open(disk)) {
      assertThat(all(database.collection("points"))).containsAll(acknowledged).endsWith(TAGGED);
      assertThat(all(database.collection("points@s"))).containsExactly(point(1));
    }
    return found;
  }

  @Test
  void hasAllRecordsAndOneOfTheSchemasWhereverThePowerFails() {
    FaultyDirectory loaded = loaded();
    Set<CollectionSchema> found = new HashSet<>();
    boolean crashed = true;
    for (int operations = 1; crashed; operations++) {
      FaultyDirectory disk = loaded.afterPowerFailure(Unsynced.DROPPED, 0);
      crashed = crashesAfter(operations, disk);
      for (Unsynced unsynced : Unsynced.triedAt(operations)) {
        CollectionSchema schema =
            check(disk.afterPowerFailure(unsynced, operations), List.of(point(1), point(2)));
        assertThat(crashed || !schema.equals(SCHEMA)).as("what returned is durable").isTrue();
        found.add(schema);
      }
    }
    assertThat(found).containsOnly(SCHEMA, SCHEMA.withAttributes(ADDED));
  }

  /** The database is not closed: the power fails at once, at the latest. */
  private static boolean crashesAfter(int operations, FaultyDirectory disk) {
    EmbeddedDatabase database = open(disk);
    disk.crashAfter(disk.operations() + operations);
    try {
      disk.whilePowered(() -> database.addAttributes("points", ADDED));
      return disk.hasFailed();
    } catch (PowerFailure e) {
      return true;
    }
  }

  /** What it takes afterwards must be readable by the schema that the catalog has. */
  @Test
  void losesNoLaterWriteWhicheverOperationTheDiskRefuses() {
    FaultyDirectory loaded = loaded();
    int refusals = 0;
    boolean reached = true;
    for (int operation = 1; reached; operation++) {
      FaultyDirectory disk = loaded.afterPowerFailure(Unsynced.DROPPED, 0);
      List<VectorRecord> acknowledged = new ArrayList<>(List.of(point(1), point(2)));
      EmbeddedDatabase database = open(disk);
      int before = disk.operations();
      disk.failOperation(before + operation, "refused");
      refusals += succeeds(() -> database.addAttributes("points", ADDED)) ? 0 : 1;
      reached = disk.operations() - before >= operation;
      if (reached && succeeds(() -> database.collection("points").upsert(List.of(point(3))))) {
        acknowledged.add(point(3));
      }
      check(disk.afterPowerFailure(Unsynced.DROPPED, 0), acknowledged);
      boolean unused = succeeds(database::close);
    }
    assertThat(refusals).isGreaterThan(3);
  }

  private static boolean succeeds(Runnable call) {
    try {
      call.run();
      return true;
    } catch (VicinalException e) {
      return false;
    }
  }

  @Test
  void mergesSegmentsFromBeforeWithLaterOnes() {
    try (EmbeddedDatabase database = open(loaded())) {
      EmbeddedCollection before = database.collection("points");
      EmbeddedCollection points = database.addAttributes("points", ADDED);
      for (VectorRecord record : List.of(point(3), TAGGED)) {
        points.upsert(List.of(record));
        points.flush();
      }
      points.compact();

      assertThat(points.statistics().segments()).as("the merged and the growing one").isEqualTo(2);
      assertThat(all(points)).containsExactly(point(1), point(2), point(3), TAGGED);
      before.upsert(List.of(point(4)));
      assertThat(all(points)).contains(point(4));
    }
  }
}
