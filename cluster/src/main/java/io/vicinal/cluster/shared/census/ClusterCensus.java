package io.vicinal.cluster.shared.census;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.metadata.MetadataLog;
import io.vicinal.cluster.peer.PeerJson;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.peer.PeerRequest.Kind;
import io.vicinal.cluster.peer.Peers;
import io.vicinal.cluster.placement.Placement;
import io.vicinal.cluster.shared.store.FolderHolds;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.engine.FutureValue;
import io.vicinal.core.shared.JobFolder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Takes a census among the nodes of the catalog, and answers those of other nodes. Thread safe.
 *
 * @param node the name of this node
 * @param nodes the names of all nodes; none for a standalone node
 */
public record ClusterCensus(
    LocalCensus local, MetadataLog metadata, String node, Supplier<List<String>> nodes, Peers peers)
    implements Census {
  private static final long ANSWER_SECONDS = 20;

  /** The body of {@link Kind#CENSUS}. It has a mark in the second round. */
  record Request(@Nullable Purge purge, FolderHolds.@Nullable Mark mark) {}

  record Held(Set<JobFolder> folders) {}

  public ByteBuffer answer(ByteBuffer body) {
    Request asked = PeerJson.decode(body, Request.class);
    FolderHolds.Mark mark = asked.mark();
    return PeerJson.encode(
        mark == null
            ? local.list(Optional.ofNullable(asked.purge()))
            : new Held(local.heldSince(mark)));
  }

  @Override
  public FolderUse take(Optional<Purge> purge) {
    List<String> others = otherNodes();
    List<Member> members = new ArrayList<>(List.of(local));
    others.forEach(name -> members.add(new Remote(name, peers)));
    FolderUse use = Census.among(members, purge);
    if (!others.containsAll(otherNodes())) {
      throw new VicinalException(ErrorCode.UNAVAILABLE, "the cluster has gained a node meanwhile");
    }
    return use;
  }

  /** A node without replicas deletes its files when it is back, so its silence does not count. */
  private List<String> otherNodes() {
    metadata.awaitLatest();
    List<CatalogEntry> catalog = metadata.entries();
    return nodes.get().stream()
        .filter(name -> !name.equals(node))
        .filter(name -> !peers.isSilent(name) || !Placement.groups(catalog, name).isEmpty())
        .toList();
  }

  private record Remote(String node, Peers peers) implements Member {
    @Override
    public Listing list(Optional<Purge> purge) {
      return ask(new Request(purge.orElse(null), null), Listing.class);
    }

    @Override
    public Set<JobFolder> heldSince(FolderHolds.Mark mark) {
      return ask(new Request(null, mark), Held.class).folders();
    }

    private <T extends Record> T ask(Request asked, Class<T> type) {
      if (peers.isSilent(node)) {
        throw unanswered("it sends no heartbeats", null);
      }
      PeerRequest request = new PeerRequest(Kind.CENSUS, new UUID(0, 0), PeerJson.encode(asked));
      try {
        return PeerJson.decode(
            peers.ask(node, request.encode()).orTimeout(ANSWER_SECONDS, TimeUnit.SECONDS).join(),
            type);
      } catch (CompletionException e) {
        Throwable cause = FutureValue.cause(e);
        throw unanswered(
            cause instanceof VicinalException ? cause.getMessage() : "" + cause, cause);
      }
    }

    private VicinalException unanswered(@Nullable String why, @Nullable Throwable cause) {
      return new VicinalException(
          ErrorCode.UNAVAILABLE,
          ("Cannot delete shared segments until node '%s' says which of them it needs: %s; start"
                  + " that node, or remove it from the cluster")
              .formatted(node, why),
          cause);
    }
  }
}
