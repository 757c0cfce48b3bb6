package io.vicinal.client;

import io.vicinal.api.ChangeCounts;
import io.vicinal.api.ChangeRange;
import io.vicinal.api.ChangeSelection;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.client.RemoteErrors.Effect;
import io.vicinal.protocol.Actions;
import io.vicinal.protocol.DoGetRequest;
import io.vicinal.protocol.json.Json;
import io.vicinal.protocol.snapshot.ChangeCountRequest;
import io.vicinal.protocol.snapshot.ChangeScanRequest;
import java.time.Duration;
import java.time.InstantSource;

/**
 * The changes of a collection on a node: differences of its snapshots. Thread safe.
 *
 * <pre>{@code
 * ChangeRange range = ChangeRange.between("monday", "tuesday");
 * try (BatchStream batches =
 *     collection.openScan(collection.changes().endpoint(range, ChangeSelection.ALL))) {
 *   while (batches.loadNext()) { ... }
 * }
 * }</pre>
 */
public final class RemoteChanges {
  private final Connection connection;
  private final RemoteCollection collection;

  RemoteChanges(Connection connection, RemoteCollection collection) {
    this.connection = connection;
    this.collection = collection;
  }

  /**
   * Where some changes are read, by any process and through any node, in the columns of {@link
   * io.vicinal.arrow.ChangeColumns}. No node is asked before it is opened. The rows come in no
   * order, but for the image after an update, which follows that before it.
   */
  public ScanEndpoint endpoint(ChangeRange range, ChangeSelection selection) {
    selection.projection().check(collection.schema());
    DoGetRequest ticket =
        DoGetRequest.of(ChangeScanRequest.of(collection.name(), range, selection));
    return new ScanEndpoint(connection.options().uri().toString(), Json.writeString(ticket));
  }

  /**
   * Counts changes, which takes about as long as reading their ids, and has no timeout.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_SNAPSHOT} if an end of the range is gone
   */
  public ChangeCounts count(ChangeRange range) {
    byte[] body = Json.write(ChangeCountRequest.of(collection.name(), range));
    byte[] answer =
        connection.attempt(Effect.NONE, () -> connection.longAction(Actions.COUNT_CHANGES, body));
    return Json.readResponse(answer, ChangeCounts.class);
  }

  /**
   * A follower, which makes and deletes the snapshots that a stream of changes needs.
   *
   * @param name of the stream, the same after a restart and no other's: up to 64 letters, digits
   *     and '-'
   * @param keepFor how long each of its snapshots stays unless it is released before; with a key of
   *     role {@code write} at most {@link io.vicinal.api.Snapshot#MAX_POSITION_KEEP}
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} of another name
   */
  public ChangeFollower follower(String name, Duration keepFor) {
    return new ChangeFollower(collection, name, keepFor, InstantSource.system());
  }
}
