package io.vicinal.cluster.membership;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.Pause;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.peer.JoinMessage;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.peer.PeerRequest.Kind;
import io.vicinal.cluster.peer.Peers;
import io.vicinal.cluster.upgrade.MembersFile;
import io.vicinal.core.engine.FutureValue;
import io.vicinal.core.io.StorageDirectory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Admits a node with a new data directory, and records each member's directory in the {@link
 * MembersFile}.
 *
 * <p>A member that has lost its directory has forgotten its acknowledgements and its votes. If it
 * rejoined unnoticed, it could elect a leader that lacks entries which only it and one other node
 * had. So a node with a new directory contacts every other member before it opens a log. A member
 * that knows it under another directory admits it only after catching up with every acknowledged
 * write. Whatever the joining node has forgotten is then on all other nodes.
 *
 * <p>The joining node must therefore be configured with exactly the current members. A node that
 * was just added has nothing to forget. It does not wait for unavailable members, since it may be
 * there to replace one.
 *
 * <p>Thread safe.
 */
public final class JoinHandshake {
  private static final Logger logger = LoggerFactory.getLogger(JoinHandshake.class);

  private static final int REPORTED_TRIES = 10;

  private final StorageDirectory directory;
  private final Membership membership;
  private final ClusterNodes nodes;
  private final MembersFile known;
  private volatile NodeFile self;
  private volatile @Nullable RunningNode opened;

  /** What the handshake needs of this node's database once it is open. */
  public interface RunningNode {
    /** Returns when this node knows every acknowledged change of nodes and shards. */
    void catchUp();

    /** The members of the metadata's Raft group. */
    Set<String> metadataMembers();

    /**
     * Returns when this node has every acknowledged write and leads no log, so that a node that has
     * lost its directory can rejoin.
     *
     * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION} if that node had the only
     *     replica of a shard
     */
    void prepareRejoin(String node);
  }

  /** The handshake of a node that starts. */
  public JoinHandshake(
      StorageDirectory directory,
      NodeFile self,
      Membership membership,
      ClusterNodes nodes,
      MembersFile known) {
    this.directory = directory;
    this.self = self;
    this.membership = membership;
    this.nodes = nodes;
    this.known = known;
  }

  /**
   * The handshake of a starting member. A node that has not joined yet takes the members of its
   * present configuration.
   */
  public static JoinHandshake ofMember(
      StorageDirectory directory,
      NodeFile self,
      Membership membership,
      ClusterNodes nodes,
      MembersFile known) {
    // A start that was refused may have been told of other members.
    NodeFile present =
        known.directoryOf(self.node()).isPresent()
            ? self
            : self.among(membership.id(), membership.names(), directory);
    return new JoinHandshake(directory, present, membership, nodes, known);
  }

  /**
   * Introduces this node to the others, if it is new, and waits for all of them.
   *
   * @return who it is, which it is told when it comes to a cluster that there was before
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION} when one does not take it for
   *     a node of its cluster
   */
  public NodeFile join(Peers peers) {
    if (hasJoined()) {
      return self;
    }
    JoinMessage own =
        new JoinMessage(
            self.node(),
            self.directory(),
            membership.id(),
            membership.names(),
            false,
            Feature.NEWEST_VERSION);
    ByteBuffer request = new PeerRequest(Kind.INTRODUCE, membership.id(), own.encode()).encode();
    List<String> others = new ArrayList<>(membership.others());
    for (int tries = 0; !others.isEmpty(); tries++) {
      for (String node : List.copyOf(others)) {
        join(peers, node, request, tries % REPORTED_TRIES == 0)
            .ifPresent(answer -> others.removeIf(each -> each.equals(node) || answer.isAwaited()));
      }
      if (!others.isEmpty()) {
        Pause.of(200, "interrupted while waiting for the members " + others);
      }
    }
    known.remember(self.node(), self.directory());
    return self;
  }

  private Optional<JoinMessage> join(
      Peers peers, String node, ByteBuffer request, boolean isReported) {
    try {
      // It may itself lose its directory one day, and this node is to notice.
      JoinMessage other = JoinMessage.decode(FutureValue.of(peers.ask(node, request)));
      known.remember(other.node(), other.directory());
      if (!other.cluster().equals(membership.id())) {
        self = self.among(other.cluster(), other.members(), directory);
      }
      return Optional.of(other);
    } catch (VicinalException e) {
      if (e.code() == ErrorCode.INVALID_CONFIGURATION) {
        throw e;
      }
      if (isReported) {
        logger.info("a new member needs all others: waiting for {} ({})", node, e.getMessage());
      }
      return Optional.empty();
    }
  }

  /** Who this node is. */
  public NodeFile self() {
    return self;
  }

  /** From now on lets nodes in that were added, or have lost their directory. */
  public void begin(RunningNode node) {
    opened = node;
  }

  /** Another node introduces itself, and is told who this one is; throws what keeps it out. */
  public JoinMessage answer(PeerRequest request) {
    JoinMessage newcomer = JoinMessage.decode(request.body());
    UUID before = known.directoryOf(newcomer.node()).orElse(null);
    boolean isOther = before != null && !before.equals(newcomer.directory());
    boolean isFirstStart =
        !isOther && request.group().equals(self.cluster()) && nodes.names().equals(self.members());
    boolean isAwaited = false;
    if (!isFirstStart) {
      if (hasJoined()) {
        opened().catchUp();
      }
      requireSameNodes(request.group(), newcomer);
      isAwaited = !opened().metadataMembers().contains(newcomer.node());
      if (!isAwaited && !newcomer.directory().equals(before)) {
        opened().prepareRejoin(newcomer.node());
        logger.warn("node '{}' comes back with an empty directory", newcomer.node());
      }
    }
    known.requireNewEnough(newcomer.node(), newcomer.version());
    known.remember(newcomer.node(), newcomer.directory());
    NodeFile own = self;
    return new JoinMessage(
        own.node(),
        own.directory(),
        own.cluster(),
        own.members(),
        isAwaited,
        Feature.NEWEST_VERSION);
  }

  private void requireSameNodes(UUID told, JoinMessage newcomer) {
    if (!told.equals(Membership.id(membership.cluster(), nodes.names()))) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          "node '"
              + newcomer.node()
              + "' was told of the members "
              + newcomer.members()
              + ", and node '"
              + self.node()
              + "' knows of "
              + nodes.names()
              + " in cluster '"
              + membership.cluster()
              + "'; expected the same names, and 'vicinal cluster add' before a new node starts");
    }
  }

  private RunningNode opened() {
    RunningNode present = opened;
    if (present == null) {
      throw new VicinalException(ErrorCode.UNAVAILABLE, "the node is starting");
    }
    return present;
  }

  private boolean hasJoined() {
    return knows(self.node());
  }

  /** Whether the others have let this node into that cluster. */
  public boolean isIn(UUID cluster) {
    return hasJoined() && self.cluster().equals(cluster);
  }

  /** Whether there has been a node of that name, as far as this one knows. */
  public boolean hasMet(String node) {
    return knows(node) || self.members().contains(node);
  }

  private boolean knows(String node) {
    return known.directoryOf(node).isPresent();
  }
}
