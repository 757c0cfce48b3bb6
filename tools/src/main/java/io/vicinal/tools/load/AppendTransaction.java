package io.vicinal.tools.load;

import io.vicinal.api.CommitMode;
import io.vicinal.api.Mutation;
import io.vicinal.api.PartOwner;
import io.vicinal.api.StagedPart;
import io.vicinal.api.Staging;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriteResult;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteStaging;
import io.vicinal.client.SharedWriters;
import io.vicinal.client.internal.NodeEmbedding;
import io.vicinal.core.bulk.ShardRows;
import io.vicinal.core.bulk.TemporaryFolder;
import io.vicinal.core.index.IndexRevision;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.jspecify.annotations.Nullable;

/**
 * One transaction on a collection that exists. A few records are staged as they are, and the commit
 * indexes them. More are staged as sealed segments: a commit holds up the other writes of a shard
 * while it indexes, and takes only {@link Staging#MAX_CHANGE_BYTES} that are no segments.
 *
 * <p>Staged parts keep a collection from being split. So segments wait on the local disk until all
 * rows are read, and parts expire soon after their upload should have ended: an import that is
 * killed leaves nothing on the node, or not for long.
 */
final class AppendTransaction implements Destination {
  private static final int MOST_PLAIN_RECORDS = 20_000;
  private static final long MOST_PLAIN_BYTES = Staging.MAX_CHANGE_BYTES / 4;
  private static final long MOST_BUFFERED_BYTES = 512L << 20;

  /** About what a row takes on the heap while a segment is built. */
  private static final int ROW_OVERHEAD = 400;

  private static final Duration LEAST_KEEP = Duration.ofMinutes(2);
  private static final long SLOWEST_UPLOAD_BYTES_PER_SECOND = 256 << 10;
  private static final SharedWriters WRITERS = new SharedWriters("import-");

  private final RemoteCollection collection;
  private final PartOwner owner = new PartOwner("import-" + UUID.randomUUID());
  private final RemoteStaging staging;
  private final WriteBatches writes;
  private final NodeEmbedding embedding;
  private final long bufferLimit =
      Math.min(MOST_BUFFERED_BYTES, Runtime.getRuntime().maxMemory() / 4);
  private final List<VectorSchemaRoot> buffer = new ArrayList<>();
  private final List<Path> segments = new ArrayList<>();
  private final List<StagedPart> parts = new ArrayList<>();
  private volatile @Nullable TemporaryFolder folder;
  private long bufferedBytes;
  private long totalBytes;
  private boolean ended;
  private OptionalLong written = OptionalLong.empty();

  AppendTransaction(RemoteCollection collection, Consumer<String> notes) {
    this.embedding = new NodeEmbedding(collection, notes);
    this.collection = collection;
    this.staging = collection.staging().ownedBy(owner);
    this.writes = WriteBatches.of(collection.schema());
  }

  @Override
  public RemoteCollection collection() {
    return collection;
  }

  @Override
  public void write(List<Mutation> upserts) {
    upserts.forEach(upsert -> upsert.check(collection.schema()));
    VectorSchemaRoot batch = writes.encode(upserts, collection.allocator());
    buffer.add(batch);
    long bytes =
        batch.getFieldVectors().stream().mapToLong(FieldVector::getBufferSize).sum()
            + (long) ROW_OVERHEAD * upserts.size();
    bufferedBytes += bytes;
    totalBytes += bytes;
    if (bufferedBytes > bufferLimit) {
      buildSegments();
    }
  }

  @Override
  public void commit() {
    if (bufferedBytes > MOST_PLAIN_BYTES
        || buffer.stream().mapToInt(VectorSchemaRoot::getRowCount).sum() > MOST_PLAIN_RECORDS) {
      buildSegments();
    }
    Duration upload = LEAST_KEEP.plusSeconds(totalBytes / SLOWEST_UPLOAD_BYTES_PER_SECOND);
    Duration keep = upload.compareTo(KEEP) < 0 ? upload : KEEP;
    segments.forEach(segment -> stage(owned -> owned.stageSegment(segment, keep)));
    buffer.forEach(batch -> stage(owned -> owned.stageBatch(batch, keep)));
    commitParts();
  }

  private void buildSegments() {
    buffer.forEach(embedding::fill);
    int threads = Runtime.getRuntime().availableProcessors();
    IndexRevision revision = IndexRevision.forUpload(collection.schema(), collection::usesIvfCells);
    for (ShardRows rows : ShardRows.of(collection.spec(), buffer)) {
      segments.add(rows.seal(folder(), revision, threads, collection.allocator()));
    }
    clearBuffer();
  }

  private synchronized Path folder() {
    requireOpen();
    TemporaryFolder present = Objects.requireNonNullElseGet(folder, TemporaryFolder::create);
    folder = present;
    return present.path();
  }

  /** Outside the monitor: an abort must not wait for an upload, which may take minutes. */
  void stage(Function<RemoteStaging, StagedPart> upload) {
    requireOpen();
    StagedPart part;
    try {
      part = upload.apply(staging);
    } catch (VicinalException e) {
      // An abort deletes the files that it reads.
      requireOpen();
      throw e;
    }
    add(part);
  }

  private synchronized void add(StagedPart part) {
    if (ended) {
      staging.discard(List.of(part));
      throw Destination.interrupted();
    }
    parts.add(part);
  }

  private synchronized void commitParts() {
    requireOpen();
    if (!parts.isEmpty()) {
      WriteResult result = WRITERS.commit(collection, parts, CommitMode.APPEND);
      written = result.replayed() ? OptionalLong.empty() : OptionalLong.of(result.upserted());
    }
    ended = true;
  }

  @Override
  public synchronized OptionalLong written() {
    return written;
  }

  private synchronized void requireOpen() {
    if (ended) {
      throw Destination.interrupted();
    }
  }

  /** Also after a commit of unknown outcome: parts that a commit has taken stay. */
  @Override
  public synchronized void abort() {
    try {
      if (!ended) {
        ended = true;
        List<StagedPart> staged = staging.partsOf(owner);
        if (!staged.isEmpty()) {
          staging.discard(staged);
        }
      }
    } finally {
      deleteFiles();
    }
  }

  @Override
  public void deleteFiles() {
    Optional.ofNullable(folder).ifPresent(TemporaryFolder::close);
  }

  @Override
  public void close() {
    clearBuffer();
  }

  private void clearBuffer() {
    buffer.forEach(VectorSchemaRoot::close);
    buffer.clear();
    bufferedBytes = 0;
  }
}
