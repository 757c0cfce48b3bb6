package io.vicinal.cluster.upgrade;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.core.index.IndexRevision;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.manifest.ChecksummedJson;
import io.vicinal.core.manifest.Manifest;
import io.vicinal.core.manifest.ManifestStore;
import io.vicinal.core.rows.SegmentSchema;
import io.vicinal.core.segment.SegmentCopies;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Which nodes can read restored files, the only ones that no entry of this cluster has caused. */
public final class RestoredFormats {
  /** The newest manifest that releases before the agreement on versions read. */
  private static final int BASE_MANIFEST = 2;

  private RestoredFormats() {}

  /** The newest feature that a node needs to read the shards in a directory. Thread safe. */
  public static Feature requiredFeature(StorageDirectory collection, SchemaHistory schemas) {
    int manifest =
        within(collection).flatMapToInt(RestoredFormats::manifestVersions).max().orElse(0);
    if (manifest >= Manifest.WITH_DELETED_WRITERS) {
      return Feature.WRITER_ENTRIES;
    }
    if (within(collection)
        .flatMap(RestoredFormats::within)
        .anyMatch(segment -> SegmentCopies.hasInvertedFile(segment, IndexRevision.CELLS))) {
      return Feature.IVF_CELLS;
    }
    if (schemas.hasEvolved()) {
      return Feature.SCHEMA_IDS;
    }
    CollectionSchema schema = schemas.current().schema();
    if (within(collection).flatMap(RestoredFormats::within).anyMatch(SegmentCopies::isUpgraded)) {
      return Feature.BLOCK_CHECKSUMS;
    }
    if (within(collection)
        .flatMap(RestoredFormats::within)
        .anyMatch(segment -> SegmentSchema.lacksColumns(segment, schema))) {
      return Feature.ADDED_ATTRIBUTES;
    }
    return manifest > BASE_MANIFEST ? Feature.LATER_MANIFESTS : Feature.TRANSACTIONS;
  }

  private static Stream<StorageDirectory> within(StorageDirectory directory) {
    return directory.subdirectories().stream().map(directory::subdirectory);
  }

  private static IntStream manifestVersions(StorageDirectory shard) {
    return shard.list().stream()
        .filter(ManifestStore::isName)
        .mapToInt(file -> ChecksummedJson.read(shard, file).path("formatVersion").asInt());
  }
}
