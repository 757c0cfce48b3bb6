package io.vicinal.server.flight.write;

import io.vicinal.api.Mutation;
import io.vicinal.api.PartOwner;
import io.vicinal.api.StagedPart;
import io.vicinal.api.internal.error.Invalid;
import io.vicinal.cluster.transaction.ShardedStaging;
import io.vicinal.core.bulk.SegmentUpload;
import io.vicinal.core.engine.admission.OffsetValidator;
import io.vicinal.protocol.StageCommand;
import io.vicinal.protocol.transaction.StageAcknowledgement;
import io.vicinal.server.flight.call.ClientBatches;
import io.vicinal.server.flight.call.FlightLimits;
import io.vicinal.server.flight.call.Metadata;
import io.vicinal.server.flight.collection.BatchCollection;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.arrow.flight.FlightProducer.StreamListener;
import org.apache.arrow.flight.PutResult;
import org.apache.arrow.vector.VarBinaryVector;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.jspecify.annotations.Nullable;

/** Serves a stream that stages batches; see {@link StageCommand}. The first failure ends it. */
final class StageStream {
  private static final long HEARTBEAT_SECONDS = 1;

  private final BatchCollection target;
  private final ClientBatches batches;
  private final StreamListener<PutResult> acknowledgements;
  private final FlightLimits limits;
  private final ScheduledExecutorService timer;
  private @Nullable PartOwner owner;
  private long batch;
  private boolean isWorking;

  StageStream(
      BatchCollection target,
      ClientBatches batches,
      StreamListener<PutResult> acknowledgements,
      FlightLimits limits,
      ScheduledExecutorService timer) {
    this.target = target;
    this.batches = batches;
    this.acknowledgements = acknowledgements;
    this.limits = limits;
    this.timer = timer;
  }

  void run(StageCommand command, BatchIntake intake) {
    owner = command.owner() == null ? null : new PartOwner(command.owner());
    switch (command.stage()) {
      case CHANGES -> stageChanges(command, intake);
      case SEGMENT -> stageSegment(command.duration());
    }
    acknowledgements.onCompleted();
  }

  private void stageChanges(StageCommand command, BatchIntake intake) {
    Duration keepFor = command.duration();
    boolean ofDocuments = Boolean.TRUE.equals(command.documents());
    while (next()) {
      awaitTurn();
      try (VectorSchemaRoot rows =
          ofDocuments ? intake.take(StageStream::requireWhole) : intake.take()) {
        UUID part = staging(intake.target()).stageBatch(rows, keepFor).id();
        send(new StageAcknowledgement(batch++, part, intake.addedRowBytes(), intake.takeWarning()));
      }
    }
  }

  /** A patch builds on the stored chunks, and would undo what was staged before it. */
  private static void requireWhole(Mutation document) {
    if (document instanceof Mutation.Partial) {
      throw Invalid.argument(
          "Cannot stage a patch or a merge of document %s; upsert it whole, or use no transaction"
              .formatted(document.id()));
    }
  }

  /** To verify and replicate a large segment takes longer than clients bear silence. */
  private void stageSegment(Duration keepFor) {
    awaitTurn();
    Future<?> heartbeats =
        timer.scheduleWithFixedDelay(
            this::beat, HEARTBEAT_SECONDS, HEARTBEAT_SECONDS, TimeUnit.SECONDS);
    StagedPart part;
    try {
      part = staging(target).stageUpload(this::receive, keepFor);
    } finally {
      setWorking(false);
      heartbeats.cancel(false);
    }
    acknowledge(part.id());
    if (next()) {
      throw Invalid.argument(
          "a batch after the end of a segment; expected a stream for each segment");
    }
  }

  private void receive(SegmentUpload upload) {
    while (next()) {
      if (batches.root().getRowCount() == 0) {
        setWorking(true);
        return;
      }
      append(batches.root(), upload);
      acknowledge(null);
    }
    throw Invalid.argument(
        "a segment without an end; expected a batch without rows after its files");
  }

  private static void append(VectorSchemaRoot pieces, SegmentUpload upload) {
    if (!(pieces.getVector(StageCommand.FILE) instanceof VarCharVector files
        && pieces.getVector(StageCommand.CONTENT) instanceof VarBinaryVector contents
        && files.getNullCount() + contents.getNullCount() == 0)) {
      throw Invalid.argument(
          "a segment in "
              + pieces.getSchema()
              + "; expected "
              + StageCommand.SEGMENT_COLUMNS
              + " without nulls");
    }
    OffsetValidator.check(pieces);
    for (int row = 0; row < pieces.getRowCount(); row++) {
      ByteBuffer content =
          contents
              .getDataBuffer()
              .nioBuffer(contents.getStartOffset(row), contents.getValueLength(row));
      upload.append(new String(files.get(row), StandardCharsets.UTF_8), content);
    }
  }

  private void awaitTurn() {
    batches.awaitWriteTurn(() -> send(StageAcknowledgement.HEARTBEAT));
  }

  private ShardedStaging staging(BatchCollection collection) {
    return owner == null ? collection.staging() : collection.staging().ownedBy(owner);
  }

  private boolean next() {
    while (batches.next()) {
      if (batches.hasRoot()) {
        return true;
      }
    }
    return false;
  }

  private void acknowledge(@Nullable UUID part) {
    send(new StageAcknowledgement(batch++, part, null, null));
  }

  /** The timer sends only while this is set, and the stream's thread only while it is not. */
  private synchronized void setWorking(boolean working) {
    isWorking = working;
  }

  private synchronized void beat() {
    if (isWorking) {
      send(StageAcknowledgement.HEARTBEAT);
    }
  }

  private void send(StageAcknowledgement acknowledgement) {
    try (PutResult result = PutResult.metadata(Metadata.of(acknowledgement, limits.allocator()))) {
      acknowledgements.onNext(result);
    }
  }
}
