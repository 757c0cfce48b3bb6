package io.vicinal.server.lake;

import io.vicinal.api.ChangeRange;
import io.vicinal.api.ChangeSelection;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.ShardContents;
import io.vicinal.api.WriteResult;
import io.vicinal.cluster.transaction.ShardedStaging;
import io.vicinal.core.directory.VersionId;
import io.vicinal.core.engine.BatchScan;
import io.vicinal.protocol.ShardList;
import io.vicinal.protocol.ShardList.ShardDescription;
import io.vicinal.server.flight.collection.BatchCollection;
import io.vicinal.server.flight.scan.BatchSource;
import java.util.List;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;

/** Reads an attached collection in Arrow batches. A scan has one part, so it sees one version. */
record AttachedBatches(AttachedCollection collection) implements BatchCollection {
  @Override
  public int shards() {
    return 1;
  }

  @Override
  public BatchCollection reading(ReadOptions options) {
    return new AttachedBatches(collection.reading(options));
  }

  @Override
  public ShardList describeShards() {
    ShardContents contents = collection.read(version -> version.reader().contents());
    return new ShardList(List.of(new ShardDescription(0, List.of(), contents)));
  }

  @Override
  public BatchSource scan(int shard, ScanRequest request, BufferAllocator allocator) {
    return collection.read(version -> {
      BatchScan rows = version.reader().scanBatches(request, allocator);
      try {
        // At once, while another version can still take the place of this one.
        return new Scan(rows, rows.loadNext(), collection.directory(), version.versionId());
      } catch (RuntimeException | Error e) {
        rows.close();
        throw e;
      }
    });
  }

  @Override
  public void requireWritable() {
    throw collection.readOnly();
  }

  @Override
  public WriteResult write(VectorSchemaRoot batch) {
    throw collection.readOnly();
  }

  @Override
  public ShardedStaging staging() {
    throw collection.readOnly();
  }

  @Override
  public int compact() {
    throw collection.readOnly();
  }

  @Override
  public BatchSource scanChanges(
      ChangeRange range, ChangeSelection selection, BufferAllocator allocator) {
    throw collection.readOnly();
  }

  /** Continues a scan whose first batch is loaded already, if it has one. */
  private static final class Scan implements BatchSource {
    private final BatchScan rows;
    private final AttachedDirectory directory;
    private final VersionId versionId;
    private boolean isLoaded;

    Scan(BatchScan rows, boolean isLoaded, AttachedDirectory directory, VersionId versionId) {
      this.rows = rows;
      this.isLoaded = isLoaded;
      this.directory = directory;
      this.versionId = versionId;
    }

    @Override
    public VectorSchemaRoot root() {
      return rows.root();
    }

    @Override
    public boolean loadNext() {
      boolean wasLoaded = isLoaded;
      isLoaded = false;
      return wasLoaded || directory.continueScan(versionId, rows::loadNext);
    }

    @Override
    public void close() {
      rows.close();
    }
  }
}
