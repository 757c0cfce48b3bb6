package io.vicinal.server.flight.write;

import io.vicinal.protocol.transaction.StageAcknowledgement;
import io.vicinal.server.flight.call.ClientBatches;
import io.vicinal.server.flight.call.Metadata;
import io.vicinal.server.text.WaitPolicy;
import java.time.Duration;
import org.apache.arrow.flight.FlightProducer.StreamListener;
import org.apache.arrow.flight.PutResult;
import org.apache.arrow.memory.BufferAllocator;

/**
 * Keeps a client waiting while its batch is embedded. A batch that was sized for vectors can take a
 * model longer than the client bears silence. For the stream's thread.
 */
final class EmbeddingHeartbeats implements WaitPolicy {
  private static final long INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

  private final ClientBatches sent;
  private final StreamListener<PutResult> results;
  private final BufferAllocator allocator;
  private long lastNanos = System.nanoTime();

  EmbeddingHeartbeats(
      ClientBatches sent, StreamListener<PutResult> results, BufferAllocator allocator) {
    this.sent = sent;
    this.results = results;
    this.allocator = allocator;
  }

  @Override
  public void proceed() {
    sent.requireOpen();
    if (sent.takesHeartbeats() && System.nanoTime() - lastNanos >= INTERVAL_NANOS) {
      lastNanos = System.nanoTime();
      try (PutResult heartbeat =
          PutResult.metadata(Metadata.of(StageAcknowledgement.HEARTBEAT, allocator))) {
        results.onNext(heartbeat);
      }
    }
  }
}
