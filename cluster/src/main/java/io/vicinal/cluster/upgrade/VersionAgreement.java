package io.vicinal.cluster.upgrade;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.peer.FeatureGate;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.peer.Peers;
import io.vicinal.cluster.peer.VersionMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has the nodes of a cluster agree on the newest version of entries that all of them apply.
 *
 * <ol>
 *   <li>A node asks all others which version they support.
 *   <li>If all answer, it promises the lowest of these, durably, and has all others promise it. A
 *       node that has promised does not start with an older release, and lets no older node join.
 *   <li>When all have promised, the version is agreed. Each node remembers that, and tells the
 *       others.
 * </ol>
 *
 * <p>Any node may do this at any time, since versions only rise. A node promises nothing to one
 * that does not know of all members, which could have overlooked an old one. Thread safe.
 */
public final class VersionAgreement implements FeatureGate {
  private static final Logger logger = LoggerFactory.getLogger(VersionAgreement.class);

  private static final int ANSWER_SECONDS = 5;
  private static final UUID NO_GROUP = new UUID(0, 0);

  private final MembersFile file;
  private final String self;
  private final Supplier<List<String>> members;
  private final Peers peers;
  private final Map<String, Integer> heard = new ConcurrentHashMap<>();

  /** A node whose new release cannot open its data must be able to go back to the former one. */
  private volatile boolean takesPart;

  /**
   * The part of one node; to be made before a new node introduces itself.
   *
   * @param members the names of all nodes at present; none for a node alone
   */
  public VersionAgreement(
      MembersFile file, String self, Supplier<List<String>> members, Peers peers) {
    this.file = file;
    this.self = self;
    this.members = members;
    this.peers = peers;
    this.takesPart = file.directoryOf(self).isEmpty() || file.promised() == file.supported();
  }

  /** Whether this node has opened its data, or has no former release to go back to. */
  public boolean takesPart() {
    return takesPart;
  }

  /**
   * Agrees on a newer version if that has become possible. To be called repeatedly, once the node
   * has opened its data.
   */
  public void advance() {
    takesPart = true;
    List<String> all = members.get();
    if (agreed() == file.supported()) {
      // Only for the status: nobody waits for the answers.
      others(all)
          .filter(node -> !heard.containsKey(node))
          .forEach(node -> {
            CompletableFuture<?> unused = ask(node, own(all, agreed()));
          });
      return;
    }
    int common = lowest(all, MembersFile.BASE_VERSION, VersionMessage::supported);
    if (common > agreed()) {
      file.promiseIf(common, () -> all.containsAll(members.get()));
      int promised = lowest(all, file.promised(), VersionMessage::promised);
      if (promised > agreed()) {
        file.agree(promised);
        logger.info("all nodes have agreed on format version {}", promised);
        exchange(all, promised);
      }
    }
  }

  /** The lowest of a version among all nodes; 0 if one does not answer. */
  private int lowest(List<String> all, int promise, ToIntFunction<VersionMessage> version) {
    List<VersionMessage> answers = new ArrayList<>(exchange(all, promise));
    answers.add(own(all, file.promised()));
    return answers.size() <= others(all).count()
        ? 0
        : answers.stream().mapToInt(version).min().orElseThrow();
  }

  /** Asks all others at once; returns the answers that came. */
  private List<VersionMessage> exchange(List<String> all, int promise) {
    List<CompletableFuture<Optional<VersionMessage>>> asked =
        others(all).map(node -> ask(node, own(all, promise))).toList();
    List<VersionMessage> answers = asked.stream().flatMap(each -> each.join().stream()).toList();
    answers.forEach(answer -> file.agree(answer.agreed()));
    return answers;
  }

  private CompletableFuture<Optional<VersionMessage>> ask(String node, VersionMessage question) {
    return peers
        .ask(node, new PeerRequest(PeerRequest.Kind.VERSIONS, NO_GROUP, question.encode()).encode())
        .thenApply(VersionMessage::decode)
        .orTimeout(ANSWER_SECONDS, TimeUnit.SECONDS)
        .handle((answer, failure) -> {
          if (failure == null) {
            heard.put(node, answer.supported());
          } else if (PeerRequest.isUnknownKind(failure)) {
            heard.put(node, MembersFile.BASE_VERSION);
          } else {
            logger.debug("node {} does not tell its version", node, failure);
          }
          return Optional.ofNullable(answer);
        });
  }

  /**
   * Answers another node.
   *
   * @throws VicinalException {@link ErrorCode#UNAVAILABLE} until this one has opened its data
   */
  public VersionMessage answer(VersionMessage question) {
    if (!takesPart) {
      throw new VicinalException(ErrorCode.UNAVAILABLE, "the node is starting");
    }
    heard.put(question.node(), question.supported());
    file.agree(question.agreed());
    file.promiseIf(question.promised(), () -> question.members().containsAll(members.get()));
    return own(members.get(), file.promised());
  }

  /** The versions, as far as they are known here. */
  public ClusterVersions versions() {
    Map<String, Integer> nodes = new HashMap<>(heard);
    nodes.put(self, file.supported());
    nodes.keySet().retainAll(members.get());
    return new ClusterVersions(agreed(), nodes);
  }

  @Override
  public void require(Feature feature, String operation) {
    use(feature.version());
    if (!allows(feature)) {
      throw refusal(operation, feature.version());
    }
  }

  @Override
  public boolean allows(Feature feature) {
    return allows(feature.version());
  }

  /** Whether every node can apply entries of a version. */
  boolean allows(int version) {
    return version <= file.agreed() || version <= agreed();
  }

  /**
   * Notes that a version is about to be used. A standalone node can return to its former release
   * until then, so only from then on does it write the segments of that version.
   */
  public void use(int version) {
    if (version >= Feature.BLOCK_CHECKSUMS.version()
        && version > file.agreed()
        && allows(version)) {
      file.agree(version);
    }
  }

  @Override
  public boolean isInUse(Feature feature) {
    return feature.version() <= file.agreed();
  }

  private int agreed() {
    return members.get().isEmpty() ? file.supported() : file.agreed();
  }

  /** Says which nodes keep something from being done that needs a version. */
  VicinalException refusal(String what, int version) {
    List<String> behind =
        others(members.get()).filter(node -> heard.getOrDefault(node, 0) < version).toList();
    String problem =
        what + " needs format version " + version + ", and the cluster uses version " + agreed();
    return behind.isEmpty()
        ? new VicinalException(
            ErrorCode.UNAVAILABLE, problem + " until all nodes run at the same time; try again")
        : new VicinalException(
            ErrorCode.INVALID_ARGUMENT, problem + "; upgrade and start the nodes " + behind);
  }

  private Stream<String> others(List<String> all) {
    return all.stream().filter(node -> !node.equals(self));
  }

  private VersionMessage own(List<String> all, int promise) {
    return new VersionMessage(self, file.supported(), promise, file.agreed(), all);
  }
}
