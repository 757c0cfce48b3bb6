package io.vicinal.server.flight.write;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.PutCommand;
import io.vicinal.protocol.StageCommand;
import io.vicinal.protocol.json.Json;
import io.vicinal.server.flight.call.ClientBatches;
import io.vicinal.server.flight.call.FlightLimits;
import io.vicinal.server.flight.collection.BatchCollection;
import io.vicinal.server.flight.collection.BatchDatabase;
import io.vicinal.server.text.DocumentModel;
import io.vicinal.server.text.DocumentModels;
import io.vicinal.server.text.TextInput;
import io.vicinal.server.text.TextIntake;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import org.apache.arrow.flight.FlightDescriptor;
import org.apache.arrow.flight.FlightProducer.StreamListener;
import org.apache.arrow.flight.PutResult;

/** Serves DoPut: finds in a stream's descriptor what it writes, and where to. Thread safe. */
public final class WriteStreams {
  private final DocumentModels models;
  private final FlightLimits limits;
  private final ScheduledExecutorService timer;
  private final WriterFences fences = new WriterFences();

  public WriteStreams(DocumentModels models, FlightLimits limits, ScheduledExecutorService timer) {
    this.models = models;
    this.limits = limits;
    this.timer = timer;
  }

  /** Serves one stream to its end, in the database as its client may use it. */
  public void serve(BatchDatabase database, ClientBatches sent, StreamListener<PutResult> results) {
    FlightDescriptor descriptor = sent.descriptor();
    Optional<PutCommand> put =
        descriptor.isCommand()
            ? PutCommand.parse(descriptor.getCommand())
            : Optional.of(ofPath(descriptor));
    if (put.isPresent()) {
      put(put.get(), database, sent, results);
      return;
    }
    StageCommand command = Json.readRequest(descriptor.getCommand(), StageCommand.class, "command");
    BatchCollection target = writable(database, command.collection());
    TextInput input = TextInput.of(command.documents(), command.embed(), command.models());
    new StageStream(target, sent, results, limits, timer)
        .run(command, intake(database, target, input, sent, results));
  }

  private void put(
      PutCommand command,
      BatchDatabase database,
      ClientBatches sent,
      StreamListener<PutResult> results) {
    // A fence ends the stream of the writer who had the name before, so all checks come first.
    BatchCollection target = writable(database, command.collection());
    BatchIntake intake =
        intake(
            database,
            target,
            TextInput.of(command.documents(), command.embed(), command.models()),
            sent,
            results);
    String writer = command.writer();
    try (WriterFences.Fence fence =
        writer == null ? fences.unnamed() : fences.enter(command.collection(), writer)) {
      new PutStream(fence, sent, intake, results, limits).run();
    }
  }

  private static BatchCollection writable(BatchDatabase database, String name) {
    BatchCollection target = database.collection(name);
    target.requireWritable();
    return target;
  }

  private BatchIntake intake(
      BatchDatabase database,
      BatchCollection target,
      TextInput input,
      ClientBatches sent,
      StreamListener<PutResult> results) {
    EmbeddingHeartbeats heartbeats = new EmbeddingHeartbeats(sent, results, limits.allocator());
    return new BatchIntake(
        target,
        input,
        (collection, taken) ->
            new TextIntake(
                collection,
                target::schemas,
                taken,
                field -> model(database, collection, field),
                heartbeats),
        sent,
        limits);
  }

  /** To name the model of a field is administration. */
  private DocumentModel model(BatchDatabase database, VectorCollection collection, String field) {
    return database
        .permit()
        .audited(
            () -> Json.writeTree(Map.of("collection", collection.name())),
            () -> models.of(database.database(), collection, field));
  }

  private static PutCommand ofPath(FlightDescriptor descriptor) {
    List<String> path = descriptor.getPath();
    if (path.isEmpty() || path.size() > 2) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "descriptor "
              + descriptor
              + "; expected a path with the collection's name, and a writer's name if wanted");
    }
    return new PutCommand(path.get(0), path.size() == 1 ? null : path.get(1), null, null, null);
  }
}
