package io.vicinal.server.flight.scan;

import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.cluster.admission.RequestAccount;
import io.vicinal.server.flight.call.BatchLoads;
import java.util.function.Supplier;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;

/**
 * Charges a scan, on whatever thread it runs: what it keeps from its opening on, and the batches
 * that wait for its client. It is admitted with its first batch.
 */
public final class MeteredSource implements BatchSource {
  private final BatchSource source;
  private final RequestAccount account;
  private final RequestMeter batch;
  private final long mostBacklog;
  private long backlog;

  private MeteredSource(BatchSource source, RequestAccount account, long mostBacklog) {
    this.source = source;
    this.account = account;
    this.batch = account.meter();
    this.mostBacklog = mostBacklog;
  }

  /** Opens a scan of which gRPC may hold so many bytes beside the last batch. */
  public static BatchSource open(
      Supplier<BatchSource> opening, RequestAccount account, long mostBacklog) {
    return new MeteredSource(account.meter().call(opening), account, mostBacklog);
  }

  @Override
  public VectorSchemaRoot root() {
    return source.root();
  }

  @Override
  public boolean loadNext() {
    batch.clear();
    try (RequestMeter records = account.meter()) {
      if (!records.call(() -> BatchLoads.run(batch, source::loadNext, () -> {}))) {
        return false;
      }
    }
    long bytes = root().getFieldVectors().stream().mapToLong(FieldVector::getBufferSize).sum();
    // gRPC copies the batch.
    batch.take(backlog + bytes);
    backlog = Math.min(mostBacklog, backlog + bytes);
    account.beginAnswer();
    account.trim();
    return true;
  }

  @Override
  public void close() {
    source.close();
  }
}
