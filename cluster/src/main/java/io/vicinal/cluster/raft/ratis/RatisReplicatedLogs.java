package io.vicinal.cluster.raft.ratis;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.error.AfterFailure;
import io.vicinal.cluster.peer.PeerHandler;
import io.vicinal.cluster.peer.Peers;
import io.vicinal.cluster.raft.LogEvidence;
import io.vicinal.cluster.raft.LogGroup;
import io.vicinal.cluster.raft.LogMember;
import io.vicinal.cluster.raft.ReplicatedLog;
import io.vicinal.cluster.raft.ReplicatedLogs;
import io.vicinal.cluster.raft.ReplicatedStateMachine;
import io.vicinal.cluster.raft.StoredLog;
import io.vicinal.cluster.tls.ReloadingCredentials;
import io.vicinal.core.io.DirectoryLock;
import io.vicinal.core.io.DiskLevels;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.log.LogPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.metrics.MetricRegistries;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.GroupMismatchException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.util.FileUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replicated logs of a node, all kept by one Ratis server: a group for each log.
 *
 * <p>On disk, each log has a directory that is named by the UUID of its group, in the directory
 * that {@link #start} is given. That is locked as long as the server runs: a log is repaired before
 * Ratis opens and locks it, which nobody may do to a log that somebody else has open.
 */
public final class RatisReplicatedLogs implements ReplicatedLogs {

  private static final Logger logger = LoggerFactory.getLogger(RatisReplicatedLogs.class);

  static {
    // Without any reporter, Ratis makes 80 MBeans of each log's metrics: a fifth of its idle heap.
    MetricRegistries.global().addReporterRegistration(registry -> {}, registry -> {});
  }

  private final Path directory;
  private final DirectoryLock lock;
  private final RatisOptions options;
  private final RaftServer server;
  private final Map<RaftGroupId, RatisStateMachine> machines;
  private final PeerPort port;
  private final Hooks hooks;
  private final FirstElections elections;
  private final RetiredThreadGroups retired = new RetiredThreadGroups();
  private final ClientId client = ClientId.randomId();
  private final AtomicLong calls = new AtomicLong();
  private volatile boolean closed;

  /** Vicinal's additions to the Ratis server, which all logs share. */
  private record Hooks(Leadership leadership, LeadershipGate gate, ProgressWatch progress) {}

  private RatisReplicatedLogs(
      Path directory,
      DirectoryLock lock,
      RatisOptions options,
      RaftServer server,
      Map<RaftGroupId, RatisStateMachine> machines,
      PeerPort port,
      Hooks hooks) {
    this.directory = directory;
    this.lock = lock;
    this.options = options;
    this.server = server;
    this.machines = machines;
    this.port = port;
    this.hooks = hooks;
    this.elections = new FirstElections(server.getProperties());
  }

  /**
   * Starts a server for logs that this node keeps alone, with none open.
   *
   * @param directory where the logs are, which exists
   * @param node the name of this node, which it keeps for ever
   * @throws VicinalException {@link ErrorCode#DIRECTORY_IN_USE} when another server has it, {@link
   *     ErrorCode#STORAGE_FAILURE} when it does not start, as on a full disk
   */
  public static RatisReplicatedLogs start(Path directory, String node, RatisOptions options) {
    PeerPort nobody = new PeerPort(List.of(), Optional.empty(), LogThreads.ANSWERS);
    return start(directory, node, options, RatisSettings.alone(options), new Parameters(), nobody);
  }

  /**
   * Starts a server for logs that this node keeps with others, which reach it at its address.
   *
   * @param self which of the members this is, with the address to listen at
   * @param members all nodes that it talks to
   * @param tls with authorities, for members that show each other certificates; that of a member
   *     has to be for the host of its {@link LogMember}, and whoever has one is believed to be the
   *     member that it says it is. The caller closes them after the logs. Without them whoever
   *     reaches the port may read and write the logs: it is for a network of the members' own
   * @throws VicinalException as above, also when something else listens there, {@link
   *     ErrorCode#INVALID_CONFIGURATION} without authorities
   */
  public static RatisReplicatedLogs start(
      Path directory,
      LogMember self,
      List<LogMember> members,
      RatisOptions options,
      Optional<ReloadingCredentials> tls) {
    Parameters parameters = tls.map(RatisSettings::tls).orElseGet(Parameters::new);
    Optional<SslContext> client =
        tls.map(each -> GrpcUtil.buildSslContextForClient(GrpcConfigKeys.TLS.conf(parameters)));
    PeerPort port = new PeerPort(members, client, LogThreads.ANSWERS);
    RatisReplicatedLogs logs =
        start(
            directory, self.node(), options, RatisSettings.member(options, self), parameters, port);
    logs.hooks.progress().probeDisk();
    return logs;
  }

  private static RatisReplicatedLogs start(
      Path directory,
      String node,
      RatisOptions options,
      RaftProperties properties,
      Parameters parameters,
      PeerPort port) {
    requireRoom(directory, RatisLogInspection.onDisk(directory).size());
    DirectoryLock lock = FileSystemDirectory.open(directory).lock();
    try {
      return start(directory, lock, node, options, properties, parameters, port);
    } catch (IOException e) {
      lock.close();
      throw new VicinalException(
          ErrorCode.STORAGE_FAILURE, "cannot start the Raft logs in " + directory, e);
    } catch (RuntimeException | Error e) {
      lock.close();
      throw e;
    }
  }

  /**
   * Refuses a full disk before Ratis writes to it; see {@link EmptiedMetadata}. It would neither
   * elect a leader there nor say why.
   */
  private static void requireRoom(Path directory, int logs) {
    try {
      FileStore disk = Files.getFileStore(directory);
      // Where a file system does not know its size, both are 0.
      if (disk.getTotalSpace() > 0) {
        requireRoom(directory, disk.getUsableSpace(), logs);
      }
    } catch (IOException e) {
      throw new VicinalException(
          ErrorCode.STORAGE_FAILURE, "cannot tell how much room there is in " + directory, e);
    }
  }

  /** Each log takes some bytes ahead when it is opened, also the first, which is not there yet. */
  static void requireRoom(Path directory, long free, int logs) {
    long needed = Math.max(FullDisk.OPENING_BYTES, DiskLevels.LOG_BYTES * logs);
    if (free < needed) {
      throw new VicinalException(
          ErrorCode.STORAGE_FAILURE,
          "the disk of "
              + directory
              + " has "
              + free
              + " bytes free; the Raft logs need "
              + needed
              + " when they are opened: make room, then try again");
    }
  }

  private static RatisReplicatedLogs start(
      Path directory,
      DirectoryLock lock,
      String node,
      RatisOptions options,
      RaftProperties properties,
      Parameters parameters,
      PeerPort port)
      throws IOException {
    Map<RaftGroupId, RatisStateMachine> machines = new ConcurrentHashMap<>();
    // Ratis opens whatever it finds when it is built, and for a group that was never led it does
    // not know the members. So it is shown nothing, and each group is opened by its owner.
    RatisSettings.storage(properties, directory.resolve("nothing"));
    Leadership leadership = new Leadership();
    PromptAppender.Rpc.register(leadership, parameters);
    ProgressWatch progress = new ProgressWatch(directory);
    NoticeGate gate = new NoticeGate(group -> isOpen(machines.get(group)));
    DurableAcknowledgements acknowledgements =
        new DurableAcknowledgements(group -> synced(machines.get(group)), Duration.ofSeconds(1));
    GrpcConfigKeys.Server.setServicesCustomizer(
        parameters,
        (builder, types) ->
            port.service()
                .addTo(
                    builder
                        .intercept(gate)
                        .intercept(new RoomGate(machines))
                        .intercept(port.histories())
                        .intercept(acknowledgements)
                        .intercept(progress.streams())
                        .intercept(new RecipientCheck(node))));
    RaftServer server =
        RaftServer.newBuilder()
            .setServerId(RaftPeerId.valueOf(node))
            .setProperties(properties)
            .setParameters(parameters)
            .setStateMachineRegistry(machines::get)
            .setOption(RaftStorage.StartupOption.RECOVER)
            .build();
    RatisSettings.storage(properties, directory);
    Hooks hooks = new Hooks(leadership, new LeadershipGate(server), progress);
    try {
      RaftChannels.install(server, port.tls(), hooks.gate(), port.histories());
      server.start();
      progress.start();
    } catch (IOException | RuntimeException | Error e) {
      // It has threads and a port, whether it has started or not.
      AfterFailure.cleanUp(e, server);
      throw e;
    }
    return new RatisReplicatedLogs(directory, lock, options, server, machines, port, hooks);
  }

  private static boolean isOpen(@Nullable RatisStateMachine machine) {
    return machine != null && machine.isOpen();
  }

  private static long synced(@Nullable RatisStateMachine machine) {
    return machine == null ? RaftLog.INVALID_LOG_INDEX : machine.synced();
  }

  @Override
  public boolean isDiskStalled() {
    return hooks.progress().isDiskStalled();
  }

  @Override
  public void giveWayTo(Set<String> nodes) {
    hooks.gate().giveWayTo(nodes);
  }

  @Override
  public Peers peers() {
    return port;
  }

  @Override
  public void connect(LogMember node) {
    port.connect(node);
  }

  @Override
  public void answer(PeerHandler handler) {
    port.service().answer(handler);
  }

  @Override
  public Set<UUID> onDisk() {
    return RatisLogInspection.onDisk(directory);
  }

  @Override
  public void requireRoom(int logs) {
    // And for the files beside them.
    requireRoom(directory, logs + 1);
  }

  @Override
  public Optional<StoredLog> inspect(UUID group, LongConsumer pace) {
    return Optional.of(RatisLogInspection.of(directory, group, pace).summary());
  }

  /** For tests of what is patched in it. */
  RaftServer server() {
    return server;
  }

  /** See {@link Leadership#openQuestions}. */
  int openQuestions() {
    return hooks.leadership().openQuestions();
  }

  @Override
  public ReplicatedLog open(LogGroup group, ReplicatedStateMachine machine) {
    RaftGroupId id = RaftGroupId.valueOf(group.id());
    RatisStateMachine adapter = new RatisStateMachine(group, machine);
    if (machines.putIfAbsent(id, adapter) != null) {
      throw new IllegalStateException("the log of " + group.name() + " is open already");
    }
    try {
      boolean isNew = Files.notExists(directory.resolve(group.id().toString()));
      return isNew && !group.members().isEmpty()
          ? elections.hurry(() -> open(id, group, adapter, machine))
          : open(id, group, adapter, machine);
    } catch (RuntimeException | Error e) {
      AfterFailure.attempt(e, () -> stop(id));
      throw e;
    }
  }

  private ReplicatedLog open(
      RaftGroupId id, LogGroup group, RatisStateMachine adapter, ReplicatedStateMachine machine) {
    Path files = filesOf(id.getUuid());
    boolean isShared = !group.members().isEmpty();
    if (isShared) {
      logger.info("the log of {} is {}", group.name(), id);
      EmptiedMetadata.refuse(files);
    }
    LogTail.repair(files, LogEvidence.of(machine));
    if (isShared) {
      LogTail.dropAbandoned(files, machine.applied());
      port.histories().add(id, new MemberHistory(group.name(), machine, EpochsFile.open(files)));
    } else {
      EmptiedMetadata.restore(files, machine.applied());
    }
    RaftServer.Division division;
    LongSupplier writerPolls;
    try {
      require(server.groupManagement(add(id, group.members())));
      division = server.getDivision(id);
      adapter.opened(division.getRaftLog());
      if (isShared) {
        VoteFile.install(division, adapter::voteFailed);
        port.histories().opened(id, division);
      }
      adapter.beforeClose(new IdleWriter(division.getRaftLog())::wakeWhenClosed);
      writerPolls = makeCheapWhileIdle(division, adapter);
    } catch (IOException | IllegalStateException e) {
      // Ratis does not close a log that it could not open.
      CacheEviction.end(RaftGroupMemberId.valueOf(server.getId(), id));
      throw LogDamage.explain(group.name(), files, e);
    }
    RatisReplicatedLog log =
        new RatisReplicatedLog(
            division,
            group,
            LogFiles.of(group.name(), files, division.getMemberId()),
            adapter,
            options,
            hooks.leadership(),
            () -> {
              hooks.progress().forgetStopped();
              stop(id);
              // Only a log without other members is opened again and again.
              if (!isShared && !closed) {
                retired.add(division.getThreadGroup());
              }
            });
    hooks.progress().watch(log, writerPolls);
    return log.watchFailure();
  }

  /**
   * Ratis is made for a few busy logs; a node may have hundreds that are idle.
   *
   * @return counts the polls of the log's writer
   */
  private static LongSupplier makeCheapWhileIdle(
      RaftServer.Division member, RatisStateMachine machine) {
    RaftLog log = member.getRaftLog();
    CacheEviction cache =
        CacheEviction.install(log, () -> machine.getLastAppliedTermIndex().getIndex());
    // Ratis has read the last files to open the log, and the next log is opened right away.
    cache.forgetApplied();
    CompletableFuture<?> unused = machine.ready().thenRun(cache::forgetApplied);
    CommitSignal.install(member);
    return WriterTasks.install(log, cache::forgetApplied);
  }

  @Override
  public ByteBuffer history(UUID group) {
    return StoredHistory.read(filesOf(group));
  }

  @Override
  public boolean diverges(UUID group, LogPosition state, ByteBuffer history) {
    return StoredHistory.diverges(filesOf(group), state, history);
  }

  @Override
  public void read(UUID group, long first, ObjLongConsumer<Optional<ByteBuffer>> visitor) {
    new RatisLogReader(directory, group)
        .visit(
            first,
            entry -> {
              visitor.accept(entry.data(), entry.position().sequenceNumber());
              return true;
            });
  }

  @Override
  public void discardHistory(UUID group) {
    stop(RaftGroupId.valueOf(group));
    LogTail.discardHistory(filesOf(group));
  }

  private Path filesOf(UUID group) {
    return directory.resolve(group.toString()).resolve("current");
  }

  @Override
  public void delete(UUID group) {
    stop(RaftGroupId.valueOf(group));
    Path home = directory.resolve(group.toString());
    try {
      if (Files.exists(home)) {
        FileUtils.deleteFully(home.toFile());
      }
    } catch (IOException e) {
      throw new VicinalException(ErrorCode.STORAGE_FAILURE, "cannot delete " + home, e);
    }
  }

  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    hooks.progress().close();
    port.close();
    try {
      server.close();
    } catch (IOException e) {
      throw new VicinalException(
          ErrorCode.STORAGE_FAILURE, "cannot close the Raft logs in " + directory, e);
    } finally {
      port.histories().close();
      lock.close();
    }
  }

  private GroupManagementRequest add(RaftGroupId id, List<LogMember> members) {
    List<RaftPeer> peers =
        members.isEmpty()
            ? List.of(RaftPeer.newBuilder(server.getPeer()).build())
            : members.stream().map(RatisReplicatedLogs::peer).toList();
    return GroupManagementRequest.newAdd(
        client, server.getId(), calls.incrementAndGet(), RaftGroup.valueOf(id, peers), false);
  }

  static RaftPeer peer(LogMember member) {
    return RaftPeer.newBuilder().setId(member.node()).setAddress(member.address()).build();
  }

  /** Closes a group, if it is open, and returns when its last entry has been applied. */
  private void stop(RaftGroupId id) {
    if (machines.remove(id) == null || closed) {
      return;
    }
    try {
      RaftClientReply reply = server.groupManagement(remove(id));
      // Ratis forgets by itself a group that it did not open.
      if (!(reply.getException() instanceof GroupMismatchException)) {
        require(reply);
      }
    } catch (IOException e) {
      throw new VicinalException(
          ErrorCode.STORAGE_FAILURE, "cannot close the log of group " + id.getUuid(), e);
    } finally {
      port.histories().remove(id);
    }
  }

  private GroupManagementRequest remove(RaftGroupId id) {
    return GroupManagementRequest.newRemove(
        client, server.getId(), calls.incrementAndGet(), id, false, false);
  }

  private static void require(RaftClientReply reply) throws IOException {
    if (!reply.isSuccess()) {
      throw new IOException(String.valueOf(reply.getException()), reply.getException());
    }
  }
}
