package io.vicinal.cluster.metadata;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.peer.PeerRequest.Kind;
import io.vicinal.cluster.peer.Peers;
import io.vicinal.cluster.raft.HistoryConflict;
import io.vicinal.core.catalog.CatalogSnapshot;
import io.vicinal.core.encryption.KeyRing;
import io.vicinal.core.encryption.SharedEntryCipher;
import io.vicinal.core.engine.FutureValue;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the catalog to a node that lacks entries which the others have trimmed. Any node may send
 * its own, since a catalog has the effects of committed entries only.
 *
 * <p>It is encrypted as the entries are that it replaces: a node with the wrong key must not get
 * ready, and then lead with entries that nobody can read. Thread safe.
 */
public final class CatalogTransfer {
  private static final Logger logger = LoggerFactory.getLogger(CatalogTransfer.class);
  private static final int ANSWER_SECONDS = 5;
  private static final int LEADER_ATTEMPTS = 3;

  private final UUID cluster;
  private final Peers peers;
  private final KeyRing keys;

  /** Why each node sent nothing the last time: it is asked often, and that is said once. */
  private final Map<String, String> obstacles = new ConcurrentHashMap<>();

  /** Both sides of the transfer, for one node. */
  public CatalogTransfer(UUID cluster, Peers peers, KeyRing keys) {
    this.cluster = cluster;
    this.peers = peers;
    this.keys = keys;
  }

  /**
   * Answers another node.
   *
   * @param members of the log, read after the snapshot was taken
   * @throws VicinalException {@link ErrorCode#UNAVAILABLE} when that node knows other members: the
   *     snapshot could take it past the entry that changed them
   */
  ByteBuffer answer(PeerRequest request, CatalogSnapshot snapshot, Set<String> members) {
    String asked = StandardCharsets.UTF_8.decode(request.body().duplicate()).toString();
    if (!request.group().equals(cluster) || !asked.equals(text(members))) {
      throw new VicinalException(
          ErrorCode.UNAVAILABLE,
          "asked for the catalog of cluster "
              + request.group()
              + " with the members "
              + asked
              + "; expected "
              + cluster
              + " with "
              + text(members));
    }
    return keys.isEncrypted()
        ? keys.sharedEntries(cluster).encrypt(snapshot.encode())
        : snapshot.encode();
  }

  /**
   * Asks some nodes at once. Failures are logged.
   *
   * @param members of the log, as this node knows them
   * @return the newest catalog that came intact
   */
  Optional<CatalogSnapshot> fetch(Set<String> nodes, Set<String> members) {
    ByteBuffer body = StandardCharsets.UTF_8.encode(text(members));
    Map<String, CompletableFuture<ByteBuffer>> answers = new HashMap<>();
    for (String node : nodes) {
      answers.put(node, ask(node, body));
    }
    List<CatalogSnapshot> intact = new ArrayList<>();
    answers.forEach((node, answer) -> receive(node, answer).ifPresent(intact::add));
    return intact.stream().max(Comparator.comparingLong(each -> each.position().sequenceNumber()));
  }

  /**
   * Asks only the leader, since any other node may have the conflicting history too.
   *
   * @throws VicinalException {@link ErrorCode#UNAVAILABLE} if no catalog comes
   */
  CatalogSnapshot fetchFromLeader(HistoryConflict conflict, Set<String> members) {
    for (int attempt = 0; attempt < LEADER_ATTEMPTS; attempt++) {
      Optional<CatalogSnapshot> copy = fetch(Set.of(conflict.leader()), members);
      if (copy.isPresent()) {
        return copy.get();
      }
    }
    throw new VicinalException(
        ErrorCode.UNAVAILABLE,
        ("Cannot join the cluster with this catalog: %s. The leader's catalog did not come: %s."
                + " Start this node again; if the nodes know different members, move its data"
                + " directory aside first")
            .formatted(conflict.message(), obstacles.get(conflict.leader())));
  }

  private Optional<CatalogSnapshot> receive(String node, CompletableFuture<ByteBuffer> answer) {
    String location = "the catalog of node " + node;
    try {
      ByteBuffer bytes = FutureValue.of(answer);
      CatalogSnapshot snapshot =
          CatalogSnapshot.decode(
              keys.isEncrypted() ? decrypt(node, bytes, location) : bytes, location);
      obstacles.remove(node);
      return Optional.of(snapshot);
    } catch (VicinalException e) {
      String obstacle = String.valueOf(e.getMessage());
      if (!obstacle.equals(obstacles.put(node, obstacle))) {
        logger.warn("{} cannot be copied: {}", location, obstacle);
      }
      return Optional.empty();
    }
  }

  private ByteBuffer decrypt(String node, ByteBuffer bytes, String location) {
    SharedEntryCipher cipher = keys.sharedEntries(cluster);
    return cipher
        .decrypt(bytes, location)
        .orElseThrow(() ->
            new VicinalException(
                ErrorCode.UNAVAILABLE,
                "it is under another key; expected the same encryption.key here and on node "
                    + node));
  }

  private CompletableFuture<ByteBuffer> ask(String node, ByteBuffer body) {
    return peers
        .ask(node, new PeerRequest(Kind.CATALOG, cluster, body).encode())
        .orTimeout(ANSWER_SECONDS, TimeUnit.SECONDS)
        .exceptionally(failure -> {
          throw FutureValue.cause(failure) instanceof VicinalException known
              ? known
              : new VicinalException(
                  ErrorCode.UNAVAILABLE, "no response within " + ANSWER_SECONDS + " s", failure);
        });
  }

  private static String text(Set<String> members) {
    return String.join(",", new TreeSet<>(members));
  }
}
