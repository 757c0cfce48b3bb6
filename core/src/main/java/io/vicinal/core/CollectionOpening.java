package io.vicinal.core;

import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.catalog.CollectionHome;
import io.vicinal.core.engine.collection.CollectionEngine;
import io.vicinal.core.engine.collection.EngineOptions;
import io.vicinal.core.engine.memory.DatabaseMemory;
import io.vicinal.core.io.DamageRemedy;
import io.vicinal.core.log.SyncTimer;
import io.vicinal.core.log.WriteAheadLog;

/**
 * Opens the collections of an embedded database.
 *
 * @param engineOptions for all of them
 * @param options of the database
 * @param timer of syncs that nobody waits for
 * @param memory of the database
 */
record CollectionOpening(
    EngineOptions engineOptions, DatabaseOptions options, SyncTimer timer, DatabaseMemory memory) {
  /** Opens a collection, or creates an empty one, and recovers what was acknowledged. */
  EmbeddedCollection open(CatalogEntry entry, CollectionHome home) {
    CollectionEngine engine =
        CollectionEngine.open(home.data(), entry.schemas(), engineOptions, memory);
    try {
      WriteAheadLog log =
          WriteAheadLog.open(
              home.log(), entry.uuid(), engine.durableSequence(), options.log(), timer);
      engine.countLog(home::logBytes);
      LoggedWrites writes = recover(entry, engine, log);
      CollectionMaintenance maintenance =
          new CollectionMaintenance(entry.spec().name(), engine, writes, memory, options);
      return new EmbeddedCollection(entry, engine, writes, maintenance, memory);
    } catch (RuntimeException | Error e) {
      engine.close();
      throw e;
    }
  }

  private LoggedWrites recover(CatalogEntry entry, CollectionEngine engine, WriteAheadLog log) {
    try {
      String location = "collection '" + entry.spec().name() + "'";
      LoggedWrites writes = LoggedWrites.recover(location, engine, log, memory.allocator());
      engine.maintenance().deleteOrphans();
      engine.damage().describeAs(location, () -> DamageRemedy.ONLY_COPY);
      return writes;
    } catch (RuntimeException | Error e) {
      log.close();
      throw e;
    }
  }
}
