package io.vicinal.client;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CommitMode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.PartOwner;
import io.vicinal.api.StagedPart;
import io.vicinal.api.Staging;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriteResult;
import io.vicinal.api.WriterClaim;
import io.vicinal.api.internal.SystemFiles;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.client.RemoteErrors.Effect;
import io.vicinal.protocol.Actions;
import io.vicinal.protocol.StageCommand;
import io.vicinal.protocol.json.Json;
import io.vicinal.protocol.records.PutAcknowledgement;
import io.vicinal.protocol.transaction.CommitRequest;
import io.vicinal.protocol.transaction.OwnerReference;
import io.vicinal.protocol.transaction.PartsReference;
import io.vicinal.protocol.transaction.StageAcknowledgement;
import io.vicinal.protocol.transaction.UploadRequest;
import io.vicinal.protocol.transaction.UploadTicket;
import io.vicinal.protocol.transaction.WriterReference;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.arrow.flight.FlightDescriptor;
import org.apache.arrow.vector.VarBinaryVector;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Schema;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transactions in two phases on a collection of a node. Calls are repeated as the connection's
 * policy says, and also after an unknown outcome: each of them bears that.
 */
public final class RemoteStaging implements Staging {
  private static final Logger logger = LoggerFactory.getLogger(RemoteStaging.class);
  private static final int CHUNK_BYTES = 1 << 20;

  private final Connection connection;
  private final String collection;
  private final CollectionSchema schema;
  private final Map<String, String> models;
  private final @Nullable String owner;

  /**
   * Describes a staged batch.
   *
   * @param addedRowBytes how much the node has grown each row by vector fields that this handle's
   *     schema lacks. These bytes count toward {@link Staging#MAX_CHANGE_BYTES}
   */
  public record Receipt(StagedPart part, long addedRowBytes) {}

  /** Sends the batches of a part. */
  private interface Sender {
    /** The answer to the last of them. */
    CompletableFuture<StageAcknowledgement> sendTo(PutCall<StageAcknowledgement> call);
  }

  RemoteStaging(
      Connection connection,
      String collection,
      CollectionSchema schema,
      Map<String, String> models) {
    this(connection, collection, schema, models, null);
  }

  private RemoteStaging(
      Connection connection,
      String collection,
      CollectionSchema schema,
      Map<String, String> models,
      @Nullable String owner) {
    this.connection = connection;
    this.collection = collection;
    this.schema = schema;
    this.models = models;
    this.owner = owner;
  }

  @Override
  public WriterClaim claim(String writer) {
    return action(Actions.CLAIM_WRITER, new WriterReference(collection, writer), WriterClaim.class);
  }

  @Override
  public StagedPart stage(List<Mutation> mutations, Duration keepFor) {
    mutations.forEach(mutation -> mutation.check(schema));
    try (VectorSchemaRoot batch =
        WriteBatches.of(schema).encode(mutations, connection.allocator())) {
      return stageBatch(batch, keepFor);
    }
  }

  /** As {@link #stage}, of a batch with the columns of writes; it stays the caller's. */
  public StagedPart stageBatch(VectorSchemaRoot batch, Duration keepFor) {
    return stageWithReceipt(batch, keepFor).part();
  }

  /** As {@link #stageBatch}, for a writer that adds up the size of its commit. */
  public Receipt stageWithReceipt(VectorSchemaRoot batch, Duration keepFor) {
    return put(
        StageCommand.Content.CHANGES,
        batch.getSchema(),
        keepFor,
        call -> call.send(batch, Optional.empty()));
  }

  @Override
  public StagedPart stageSegment(Path directory, Duration keepFor) {
    return put(
            StageCommand.Content.SEGMENT,
            StageCommand.SEGMENT_COLUMNS,
            keepFor,
            call -> sendFiles(directory, call))
        .part();
  }

  /**
   * Stages a segment that the caller uploads to the store of a shared collection. The parts must
   * have an {@linkplain #ownedBy owner}.
   *
   * @param shard the number of the shard that owns all its records, of so many {@code shards}
   * @param upload builds the segment and uploads it, as a ticket says
   * @return empty, with a warning, if the nodes take no such upload and must get the segment
   */
  public Optional<StagedPart> stageByReference(
      int shard, int shards, Duration keepFor, Consumer<UploadTicket> upload) {
    Function<@Nullable UUID, byte[]> request =
        part ->
            Json.write(
                new UploadRequest(
                    collection,
                    Objects.requireNonNull(owner, "the owner of an upload"),
                    shard,
                    shards,
                    keepFor.toString(),
                    part));
    UploadTicket ticket;
    try {
      ticket = staged(Actions.BEGIN_UPLOAD, request.apply(null), UploadTicket.class);
    } catch (VicinalException e) {
      if (e.code() != ErrorCode.CONDITION_FAILED) {
        throw e;
      }
      logger.warn("{}. The segment is sent there instead", e.getMessage());
      return Optional.empty();
    }
    try {
      upload.accept(ticket);
      byte[] body = request.apply(ticket.upload());
      return Optional.of(staged(Actions.STAGE_UPLOAD, body, PartsReference.class).toParts().get(0));
    } finally {
      discardUpload(ticket);
    }
  }

  /** Staging that fails gives no receipt, so it can be repeated. */
  private <T> T staged(String type, byte[] body, Class<T> answer) {
    return Json.readResponse(
        connection.attempt(Effect.NONE, () -> connection.longAction(type, body)), answer);
  }

  private void discardUpload(UploadTicket ticket) {
    try {
      discard(List.of(new StagedPart(ticket.upload())));
    } catch (VicinalException e) {
      logger.warn("Upload {} stays staged until it expires: {}", ticket.upload(), e.getMessage());
    }
  }

  private CompletableFuture<StageAcknowledgement> sendFiles(
      Path directory, PutCall<StageAcknowledgement> call) {
    try (Stream<Path> files = Files.list(directory);
        VectorSchemaRoot chunk =
            VectorSchemaRoot.create(StageCommand.SEGMENT_COLUMNS, connection.allocator())) {
      for (Path file : files.filter(each -> !SystemFiles.matches(each)).sorted().toList()) {
        sendFile(file, chunk, call);
      }
      chunk.allocateNew();
      chunk.setRowCount(0);
      return call.send(chunk, Optional.empty());
    } catch (IOException e) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "cannot read " + directory + "; expected the directory of a segment: " + e,
          e);
    }
  }

  private static void sendFile(
      Path file, VectorSchemaRoot chunk, PutCall<StageAcknowledgement> call) throws IOException {
    byte[] name = file.getFileName().toString().getBytes(StandardCharsets.UTF_8);
    try (InputStream input = Files.newInputStream(file)) {
      for (byte[] bytes = input.readNBytes(CHUNK_BYTES);
          bytes.length > 0;
          bytes = input.readNBytes(CHUNK_BYTES)) {
        // New memory each time: that of the chunk before may still be on its way.
        chunk.allocateNew();
        ((VarCharVector) chunk.getVector(StageCommand.FILE)).setSafe(0, name);
        ((VarBinaryVector) chunk.getVector(StageCommand.CONTENT)).setSafe(0, bytes);
        chunk.setRowCount(1);
        // When a chunk fails, so do all after it.
        CompletableFuture<?> unused = call.send(chunk, Optional.empty());
      }
    }
  }

  private Receipt put(
      StageCommand.Content content, Schema columns, Duration keepFor, Sender sender) {
    FlightDescriptor command =
        FlightDescriptor.command(
            Json.write(
                new StageCommand(
                    content,
                    collection,
                    keepFor.toString(),
                    owner,
                    null,
                    null,
                    models.isEmpty() ? null : models)));
    return connection.attempt(
        Effect.NONE,
        () ->
            putOnce(
                PutCall.start(
                    connection, command, columns, Optional.empty(), RemoteStaging::answer),
                sender));
  }

  private static Receipt putOnce(PutCall<StageAcknowledgement> call, Sender sender) {
    StageAcknowledgement last;
    try {
      last = call.await(sender.sendTo(call));
    } catch (RuntimeException | Error e) {
      call.abort();
      throw e;
    }
    try {
      call.close();
    } catch (VicinalException e) {
      logger.debug("a stream failed after its batch was staged", e);
    }
    NodeWarnings.log(last.warning());
    return new Receipt(
        new StagedPart(Objects.requireNonNull(last.part())),
        Objects.requireNonNullElse(last.addedRowBytes(), 0L));
  }

  private static Optional<StageAcknowledgement> answer(byte[] json) {
    return Optional.of(Json.readResponse(json, StageAcknowledgement.class))
        .filter(answer -> answer.batch() != null);
  }

  @Override
  public WriteResult commit(
      WriterClaim claim, long number, List<StagedPart> parts, CommitMode mode) {
    return commit(claim, number, parts, mode, Map.of());
  }

  @Override
  public WriteResult commit(
      WriterClaim claim,
      long number,
      List<StagedPart> parts,
      CommitMode mode,
      Map<String, String> properties) {
    CommitRequest commit =
        new CommitRequest(
            collection,
            claim.writer(),
            claim.epoch(),
            number,
            ids(parts),
            mode,
            properties.isEmpty() ? null : properties);
    return action(Actions.COMMIT_PARTS, commit, PutAcknowledgement.class).result();
  }

  @Override
  public void discard(List<StagedPart> parts) {
    action(Actions.DISCARD_PARTS, new PartsReference(collection, ids(parts)), PartsReference.class);
  }

  @Override
  public RemoteStaging ownedBy(PartOwner other) {
    return new RemoteStaging(connection, collection, schema, models, other.name());
  }

  @Override
  public List<StagedPart> partsOf(PartOwner asked) {
    byte[] body = Json.write(new OwnerReference(collection, asked.name()));
    byte[] answer =
        connection.attempt(Effect.NONE, () -> connection.action(Actions.LIST_PARTS, body));
    return Json.readResponse(answer, PartsReference.class).toParts();
  }

  private static List<UUID> ids(List<StagedPart> parts) {
    return parts.stream().map(StagedPart::id).toList();
  }

  private <T> T action(String type, Object document, Class<T> answer) {
    byte[] body = Json.write(document);
    RetryPolicy policy = connection.options().retry().on(RetryPolicy.UnknownOutcome.RETRY);
    return Json.readResponse(
        connection.attempt(Effect.WRITE, policy, () -> connection.action(type, body)), answer);
  }
}
