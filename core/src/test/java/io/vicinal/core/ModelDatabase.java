package io.vicinal.core;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.VectorCollection;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.log.LogOptions;
import io.vicinal.testkit.ModelSubject;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * An embedded database on a disk in memory, whose segments are sealed and merged all the time by
 * the caller: the same operations have the same effect. Its files must be sound in the end.
 */
final class ModelDatabase implements ModelSubject {
  /** Operations on each collection. */
  static final int LIFE = 1000;

  /** Each so many-th run of linking is late, so that operations meet a graph and a tail. */
  private static final int LATE = 5;

  private static final DatabaseOptions OPTIONS =
      DatabaseOptions.DEFAULT
          .withLog(LogOptions.DEFAULT.withFileBytes(16 << 10))
          .withGrowingLimits(100, 1L << 20);

  private final FaultyDirectory disk = FaultyDirectory.create();
  private final Queue<Runnable> builds = new ArrayDeque<>();
  private int runs;
  private int openings;
  private EmbeddedDatabase database = open();

  /** Now and then what a roomy process stored is opened by one that is short of memory. */
  private EmbeddedDatabase open() {
    DatabaseOptions options = openings++ % 4 == 1 ? ScarceMemory.forAll(OPTIONS) : OPTIONS;
    return EmbeddedDatabase.open(disk, options, DatabaseThreads.none(this::build));
  }

  private void build(Runnable run) {
    if (++runs % LATE == 0) {
      builds.add(run);
    } else {
      run.run();
    }
  }

  @Override
  public EmbeddedDatabase database() {
    return database;
  }

  @Override
  public VectorCollection create(String name, CollectionSchema schema) {
    return database.createCollection(CollectionSpec.of(name, schema));
  }

  @Override
  public void compact(String collection) {
    for (Runnable run = builds.poll(); run != null; run = builds.poll()) {
      run.run();
    }
    database.collection(collection).compact();
  }

  @Override
  public void reopen() {
    database.close();
    database = open();
  }

  @Override
  public void close() {
    database.close();
    SoundFiles.check(disk, "after all operations");
  }
}
