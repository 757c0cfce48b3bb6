package io.vicinal.cluster.assembly;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.collection.CollectionLifecycle;
import io.vicinal.cluster.collection.OpenCollections;
import io.vicinal.cluster.health.Heartbeats;
import io.vicinal.cluster.job.Jobs;
import io.vicinal.cluster.job.LocalPurges;
import io.vicinal.cluster.job.ModelPreflight;
import io.vicinal.cluster.membership.JoinHandshake;
import io.vicinal.cluster.metadata.MetadataLog;
import io.vicinal.cluster.peer.DigestStep;
import io.vicinal.cluster.peer.OfferedState.Part;
import io.vicinal.cluster.peer.PeerHandler;
import io.vicinal.cluster.peer.PeerJson;
import io.vicinal.cluster.peer.PeerLog;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.peer.VersionMessage;
import io.vicinal.cluster.raft.Applied;
import io.vicinal.cluster.raft.ReplicatedLogs;
import io.vicinal.cluster.rebalance.DiskUse;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.cluster.replica.PreparedFiles;
import io.vicinal.cluster.replica.SnapshotCopy;
import io.vicinal.cluster.replica.SnapshotCopy.Preparation;
import io.vicinal.cluster.replica.StateOffers;
import io.vicinal.cluster.replica.StoppedReplica;
import io.vicinal.cluster.search.remote.ShardRequestHandler;
import io.vicinal.cluster.shared.SharedSegments;
import io.vicinal.cluster.split.SplitParticipant;
import io.vicinal.cluster.split.SplitPreflight;
import io.vicinal.cluster.upgrade.VersionAgreement;
import io.vicinal.core.encryption.KeyRing;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Dispatches the requests of other nodes to the features of this one. Until the database is open it
 * serves only heartbeats, the join handshake, versions, data keys and copies of the catalog. Thread
 * safe.
 */
final class PeerRequestHandler implements PeerHandler {
  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0).asReadOnlyBuffer();

  private final JoinHandshake handshake;
  private final KeyRing keys;
  private final VersionAgreement versions;
  private final Heartbeats heartbeats;
  private final ReplicatedLogs logs;
  private volatile @Nullable Opened opened;
  private volatile @Nullable MetadataLog metadata;

  /** The long tasks of this node, about whose progress other nodes ask. */
  record Tasks(Jobs jobs, LocalPurges purges, SharedSegments shared) {}

  private record Opened(
      CollectionLifecycle lifecycle,
      OpenCollections collections,
      StateOffers offers,
      ShardRequestHandler answers,
      PreparedFiles prepared,
      SplitParticipant participant,
      Tasks tasks) {
    private CompletableFuture<Applied> lead(PeerRequest request) {
      if (request.group().equals(lifecycle.metadata().cluster())) {
        return lifecycle.metadata().answer(request);
      }
      return shard(request.group()).answer(request);
    }

    private ByteBuffer transferLeadership(PeerRequest request) {
      shard(request.group())
          .log()
          .transferLeadership(StandardCharsets.UTF_8.decode(request.body()).toString());
      return NOTHING;
    }

    private CompletableFuture<ByteBuffer> digest(PeerRequest request) {
      DigestStep step = PeerJson.decode(request.body(), DigestStep.class);
      return shard(request.group()).digest(step).thenApply(PeerJson::encode);
    }

    private LocalShard shard(UUID group) {
      return lifecycle.shard(group);
    }

    /** By the latest catalog: a former one may yet have this node delete what it has. */
    private void requireLog(UUID group) {
      lifecycle.catchUp();
      if (shard(group).log().isShutOut()) {
        throw new VicinalException(ErrorCode.UNAVAILABLE, "log " + group + " is opened anew");
      }
    }

    private ByteBuffer read(PeerRequest request) {
      return answers.answer(request.body(), entry -> shardAfter(request.group(), entry));
    }

    private LocalShard shardAfter(UUID group, long entry) {
      LocalShard shard = shard(group);
      shard.awaitApplied(entry);
      return shard;
    }

    private void prepare(PeerRequest request) {
      Preparation wanted = SnapshotCopy.decode(request.body(), Preparation.class);
      UUID files = UUID.fromString(wanted.files());
      LocalShard source = shard(request.group());
      prepared.prepare(
          files,
          wanted.shard(),
          source,
          wanted.copy().snapshot().toSnapshot(),
          wanted.copy().toInherited());
      collections.requireReadable(
          source.engine().schemas().history(), List.of(prepared.shard(files, wanted.shard())));
    }
  }

  PeerRequestHandler(
      JoinHandshake handshake,
      KeyRing keys,
      VersionAgreement versions,
      Heartbeats heartbeats,
      ReplicatedLogs logs) {
    this.handshake = handshake;
    this.keys = keys;
    this.versions = versions;
    this.heartbeats = heartbeats;
    this.logs = logs;
  }

  /** The log of the metadata is open. It may get no majority until another node has the catalog. */
  void offerCatalog(MetadataLog log) {
    metadata = log;
  }

  /** The database is open. */
  void begin(
      CollectionLifecycle lifecycle,
      OpenCollections collections,
      StateOffers offers,
      ShardRequestHandler answers,
      PreparedFiles prepared,
      SplitParticipant participant,
      Tasks tasks) {
    opened = new Opened(lifecycle, collections, offers, answers, prepared, participant, tasks);
    handshake.begin(lifecycle);
  }

  @Override
  public CompletableFuture<ByteBuffer> answer(ByteBuffer bytes) {
    return PeerLog.answer(PeerRequest.decode(bytes), this::dispatch);
  }

  private ByteBuffer offerApplied(UUID group, ByteBuffer history) {
    return opened()
        .offers()
        .offerApplied(opened().shard(group), state -> logs.diverges(group, state, history))
        .encode();
  }

  private CompletableFuture<ByteBuffer> dispatch(PeerRequest request) {
    return switch (request.kind()) {
      case SUBMIT, WRITE, WRITE_ALL, WRITE_CONDITIONALLY, COMMIT, STEP, READ, CUT, FREEZE, FENCE ->
          opened().lead(request).thenApply(Applied::encode);
      case SHARED_VERSION -> opened().lead(request).thenApply(Applied::encode);
      case OFFER_STATE ->
          done(opened().offers().offer(opened().shard(request.group()), request.body()).encode());
      case OFFER_APPLIED_STATE -> done(offerApplied(request.group(), request.body()));
      case OFFER_WHOLE_STATE ->
          done(opened().offers().offerWhole(opened().shard(request.group())).encode());
      case REPLICA_WORKS -> {
        opened().requireLog(request.group());
        LocalShard shard = opened().shard(request.group());
        shard.requireWorking();
        yield done(StoppedReplica.describeCopy(shard));
      }
      case DIGEST -> opened().digest(request);
      case PREPARE_NEW_LOG -> {
        opened().shard(request.group()).prepareNewLogOfPeer();
        yield done(NOTHING);
      }
      case READ_STATE -> done(opened().offers().read(Part.decode(request.body())));
      case END_OFFER -> {
        opened().offers().end(Part.decode(request.body()).offer());
        yield done(NOTHING);
      }
      case READ_SHARD -> done(opened().read(request));
      case SEARCH -> done(opened().answers().search(request.body(), opened()::shardAfter));
      case PREPARE_SHARD -> {
        opened().prepare(request);
        yield done(NOTHING);
      }
      case DISCARD_PREPARED -> {
        opened().prepared().delete(request.group());
        yield done(NOTHING);
      }
      case PREPARE_SPLIT, DIVIDE -> {
        opened().participant().answer(request);
        yield done(NOTHING);
      }
      case CHECK_SPLIT ->
          done(new SplitPreflight(opened().participant(), opened().tasks().jobs()).answer(request));
      case HAS_LOG -> {
        if (!handshake.isIn(request.group())) {
          opened().requireLog(request.group());
        }
        yield done(NOTHING);
      }
      case FOLLOW_CATALOG -> {
        opened().lifecycle().catchUp();
        yield done(NOTHING);
      }
      case PURGE_STATE -> done(opened().tasks().purges().answer(request.group()));
      case CENSUS -> done(opened().tasks().shared().answerCensus(request.body()));
      case DISK_USE -> done(DiskUse.of(keys.files(), opened().collections()).encode());
      case DISK_SHORTAGE -> done(opened().collections().disk().answer(request.body()));
      case JOBS -> done(opened().tasks().jobs().answer(request.body()));
      case MODELS -> done(new ModelPreflight(opened().tasks().jobs()).answer());
      case CATALOG -> done(started(metadata).sendCatalog(request));
      case VERSIONS -> done(versions.answer(VersionMessage.decode(request.body())).encode());
      case LEASE_NAMES -> started(metadata).answer(request).thenApply(Applied::encode);
      case REVOKE_NAMES -> started(metadata).revokeNames().thenApply(done -> NOTHING);
      case TRANSFER_LEADERSHIP -> done(opened().transferLeadership(request));
      case HEARTBEAT -> done(heartbeats.respond());
      case INTRODUCE -> done(handshake.answer(request).encode());
      case DATA_KEYS -> done(StandardCharsets.UTF_8.encode(keys.share()));
    };
  }

  private Opened opened() {
    return started(opened);
  }

  private static <T> T started(@Nullable T present) {
    if (present == null) {
      throw new VicinalException(ErrorCode.UNAVAILABLE, "the node is starting");
    }
    return present;
  }

  private static CompletableFuture<ByteBuffer> done(ByteBuffer answer) {
    return CompletableFuture.completedFuture(answer);
  }
}
