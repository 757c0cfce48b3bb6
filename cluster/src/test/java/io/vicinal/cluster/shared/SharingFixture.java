package io.vicinal.cluster.shared;

import static io.vicinal.cluster.TestCluster.PATIENCE;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.rules.SharingRules;
import io.vicinal.cluster.Layouts;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.core.directory.VersionFolder;
import io.vicinal.core.engine.collection.DirectoryVersion;
import io.vicinal.core.engine.collection.SegmentExchange;
import io.vicinal.core.remote.RangeCache;
import io.vicinal.core.remote.RemoteFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Makes collections shared, and looks into their replicas. */
public final class SharingFixture {
  private SharingFixture() {}

  /** A schema whose property for sharing has a value. */
  public static CollectionSchema shared(CollectionSchema schema, String value) {
    return SchemaChange.applyAll(
        schema, List.of(new SchemaChange.SetProperty(SharingRules.PROPERTY, Optional.of(value))));
  }

  /** Waits until a new node may create shared collections. */
  static void awaitFormatVersion(ShardedDatabase node) {
    await()
        .atMost(PATIENCE)
        .until(() -> node.status().versions().agreed() == Feature.NEWEST_VERSION);
  }

  /** The replicas on the node of a handle. */
  static List<LocalShard> replicas(ShardedCollection collection) {
    return Layouts.shards(collection).stream()
        .filter(LocalShard.class::isInstance)
        .map(LocalShard.class::cast)
        .toList();
  }

  /** Whether a replica has only live segments. */
  static boolean followsLedger(LocalShard replica) {
    SegmentExchange exchange = replica.engine().maintenance().exchange();
    return exchange.ledger().uuids().containsAll(exchange.sealed());
  }

  /** Reads a version as a standby does, with a cache in a folder. */
  static Map<RecordId, VectorRecord> records(
      ShardedDatabase reader, VersionFolder version, Path pages) {
    RemoteFiles files = reader.admin().shared().versions().files(version.collection());
    Map<RecordId, VectorRecord> records = new TreeMap<>();
    try (RangeCache cache = RangeCache.open(pages, RangeCache.LEAST_BYTES);
        DirectoryVersion opened =
            DirectoryVersion.openMapped(cache.directory(files), version.id());
        RecordCursor cursor = opened.reader().scan(ScanRequest.ALL)) {
      cursor.forEachRemaining(record -> records.put(record.id(), record));
    }
    return records;
  }
}
