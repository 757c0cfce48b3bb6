package io.vicinal.cluster.raft.ratis;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc.RaftServerProtocolServiceBlockingStub;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc.RaftServerProtocolServiceStub;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogCache;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.util.AwaitForSignal;
import org.apache.ratis.util.AwaitToRun;
import org.apache.ratis.util.DataBlockingQueue;
import org.apache.ratis.util.DataQueue;
import org.apache.ratis.util.PeerProxyMap;
import org.apache.ratis.util.PureJavaCrc32C;
import org.apache.ratis.util.function.CheckedFunction;

/**
 * Reaches the private parts of Ratis, where it has neither a setting nor an extension point. No
 * other class knows their names, and none in this module uses reflection.
 *
 * <p>Each method says what Ratis does without it, which class holds the logic of the patch, and
 * which test fails then. Tests without a class are in {@code RatisInternalsTest}.
 *
 * <p>All members are looked up, with their types, when this class is initialized. That cannot show
 * that Ratis still locks them as it did, so {@link RatisVersion} admits only the tested release.
 */
final class RatisInternals {
  private static final String SEGMENTED = "org.apache.ratis.server.raftlog.segmented.";
  private static final Class<?> LOG = SegmentedRaftLog.class;
  private static final Class<?> CACHE = SegmentedRaftLogCache.class;
  private static final Class<?> STREAM = SegmentedRaftLogOutputStream.class;
  private static final Class<?> SEGMENTS = type(SEGMENTED + "SegmentedRaftLogCache$LogSegmentList");
  private static final Class<?> WRITER = type(SEGMENTED + "SegmentedRaftLogWorker");
  private static final Class<?> CHANNEL = type(SEGMENTED + "BufferedWriteChannel");
  private static final Class<?> MEMBER = type("org.apache.ratis.server.impl.RaftServerImpl");
  private static final Class<?> STATE = type("org.apache.ratis.server.impl.ServerState");
  private static final Class<?> APPLIER = type("org.apache.ratis.server.impl.StateMachineUpdater");
  private static final Class<?> CLIENT =
      type("org.apache.ratis.grpc.server.GrpcServerProtocolClient");

  private static final Field LOG_STORAGE = field(LOG, "storage", RaftStorage.class);
  private static final Field LOG_CACHE = field(LOG, "cache", CACHE);
  private static final Field LOG_WRITER = field(LOG, "fileLogWorker", WRITER);
  private static final Field LOG_EVICTION = field(LOG, "cacheEviction", AwaitToRun.class);
  private static final Method LOG_EVICT = method(LOG, "checkAndEvictCache");

  private static final Field CACHE_OPEN = field(CACHE, "openSegment", LogSegment.class);
  private static final Field CACHE_CLOSED = field(CACHE, "closedSegments", SEGMENTS);
  private static final Method CACHE_ROLL = method(CACHE, "rollOpenSegment", boolean.class);
  private static final Field SEGMENTS_LIST = field(SEGMENTS, "segments", List.class);
  private static final Field SEGMENT_FIRST = field(LogSegment.class, "startIndex", long.class);
  private static final Field SEGMENT_LAST = field(LogSegment.class, "endIndex", long.class);
  private static final Method SEGMENT_EVICT = method(LogSegment.class, "evictCache");

  private static final Field WRITER_EXECUTOR =
      field(WRITER, "workerThreadExecutor", ExecutorService.class);
  private static final Field WRITER_QUEUE = field(WRITER, "queue", DataBlockingQueue.class);
  private static final Field WRITER_BUFFER = field(WRITER, "writeBuffer", ByteBuffer.class);
  private static final Field WRITER_STREAM = field(WRITER, "out", STREAM);
  private static final Method WRITER_CLOSE = method(WRITER, "closeLogSegment", LogSegment.class);
  private static final Field STREAM_CHECKSUM = field(STREAM, "checksum", PureJavaCrc32C.class);
  private static final Field STREAM_CHANNEL = field(STREAM, "out", CHANNEL);
  private static final Field CHANNEL_BUFFER = field(CHANNEL, "writeBuffer", ByteBuffer.class);

  private static final Field QUEUE_TASKS = field(DataQueue.class, "q", Queue.class);
  private static final Field QUEUE_BYTES =
      field(DataQueue.class, "getNumBytes", ToLongFunction.class);
  private static final Field QUEUE_LOCK = field(DataBlockingQueue.class, "lock", Lock.class);
  private static final Field QUEUE_NOT_EMPTY =
      field(DataBlockingQueue.class, "notEmpty", Condition.class);

  private static final Field MEMBER_STATE = field(MEMBER, "state", STATE);
  private static final Field STATE_APPLIER = field(STATE, "stateMachineUpdater", Supplier.class);
  private static final Field APPLIER_SIGNAL =
      field(APPLIER, "awaitForSignal", AwaitForSignal.class);
  private static final Field APPENDER_BATCH =
      field(LogAppenderBase.class, "buffer", DataQueue.class);

  private static final Field CLIENT_FACTORY =
      field(PeerProxyMap.class, "createProxy", CheckedFunction.class);
  private static final Field CLIENT_CHANNEL = field(CLIENT, "channel", ManagedChannel.class);
  private static final Field CLIENT_BLOCKING_STUB =
      field(CLIENT, "blockingStub", RaftServerProtocolServiceBlockingStub.class);
  private static final Field CLIENT_STUB =
      field(CLIENT, "asyncStub", RaftServerProtocolServiceStub.class);
  private static final Field CLIENT_HEARTBEAT_CHANNEL =
      field(CLIENT, "hbChannel", ManagedChannel.class);
  private static final Field CLIENT_HEARTBEAT_STUB =
      field(CLIENT, "hbAsyncStub", RaftServerProtocolServiceStub.class);

  private RatisInternals() {}

  /**
   * Looks up all members, by initializing this class.
   *
   * @throws LinkageError when Ratis lacks one
   */
  static void resolve() {}

  /**
   * Ratis replaces the file of term and vote even when the new one could not be written, and builds
   * its storage itself. See {@link VoteFile}.
   *
   * <p>Test: {@code aMemberThatCannotWriteItsVoteStops}.
   */
  static void replaceStorage(RaftLog log, RaftStorage storage) {
    write(LOG_STORAGE, log, storage);
  }

  /**
   * Ratis' channels send no pings, and would wait on a vanished address until TCP gives up. {@code
   * GrpcServices.Customizer} reaches only the listening side, and its appender needs the final
   * {@code GrpcServicesImpl}. See {@link PeerChannel}.
   *
   * <p>Test: {@code RecipientCheckIT.everyCallOfRatisNamesItsRecipient}.
   *
   * @param server has called nobody yet
   * @param open is asked twice for each connection: for entries and for heartbeats
   */
  static void replaceChannels(RaftServer server, Function<RaftPeer, ManagedChannel> open) {
    Object clients = ((GrpcServicesImpl) server.getServerRpc()).getProxies();
    @SuppressWarnings("unchecked") // The type of the field, whose result is not public.
    var original = (CheckedFunction<RaftPeer, Object, IOException>) read(CLIENT_FACTORY, clients);
    CheckedFunction<RaftPeer, Object, IOException> factory =
        peer -> withChannels(original.apply(peer), open.apply(peer), open.apply(peer));
    write(CLIENT_FACTORY, clients, factory);
  }

  private static Object withChannels(
      Object client, ManagedChannel entries, ManagedChannel heartbeats) {
    ((ManagedChannel) read(CLIENT_CHANNEL, client)).shutdownNow();
    ((ManagedChannel) read(CLIENT_HEARTBEAT_CHANNEL, client)).shutdownNow();
    write(CLIENT_CHANNEL, client, entries);
    write(CLIENT_BLOCKING_STUB, client, RaftServerProtocolServiceGrpc.newBlockingStub(entries));
    write(CLIENT_STUB, client, RaftServerProtocolServiceGrpc.newStub(entries));
    write(CLIENT_HEARTBEAT_CHANNEL, client, heartbeats);
    write(CLIENT_HEARTBEAT_STUB, client, RaftServerProtocolServiceGrpc.newStub(heartbeats));
    return client;
  }

  /**
   * After a failed read, Ratis' appender keeps the entries that it had read before, and then fails
   * its own assertion that it has none. See {@link PromptAppender}.
   *
   * <p>Test: {@code anAppenderReadsAgainWhatItCouldNotRead}.
   */
  static void dropEntriesRead(LogAppenderBase appender) {
    ((DataQueue<?>) read(APPENDER_BATCH, appender)).clear();
  }

  /**
   * Ratis loses a signal that comes just before its applier waits, so that polls ten times a second
   * (the signal dates from RATIS-1552). See {@link CommitSignal}.
   *
   * <p>Test: {@code theApplierWaitsForASignalThatIsNotLost}.
   *
   * @return the former signal, for which the applier may be waiting
   */
  static AwaitForSignal replaceCommitSignal(RaftServer.Division member, AwaitForSignal signal) {
    Object applier = ((Supplier<?>) read(STATE_APPLIER, read(MEMBER_STATE, member))).get();
    AwaitForSignal former = (AwaitForSignal) read(APPLIER_SIGNAL, applier);
    write(APPLIER_SIGNAL, applier, signal);
    return former;
  }

  /**
   * Ratis evicts cached entries on a thread of each log (RATIS-1893) that takes the log's lock
   * (RATIS-2017), and joins it under that lock when the log closes. See {@link CacheEviction}.
   *
   * <p>Test: {@code RatisReplicatedLogsIT.aLogWithoutAThreadThatEvictsFromItsCacheGoesOnAndCloses}.
   *
   * @return the former one, whose thread still runs
   */
  static AwaitToRun replaceEviction(RaftLog log, AwaitToRun eviction) {
    AwaitToRun former = (AwaitToRun) read(LOG_EVICTION, log);
    write(LOG_EVICTION, log, eviction);
    return former;
  }

  /**
   * Does the work of the replaced thread: evicts what is beyond Ratis' limits.
   *
   * <p>Test: {@code aLogThatIsNeverIdleEvictsItsOlderFiles}.
   */
  static void evictSurplus(RaftLog log) {
    invoke(LOG_EVICT, log);
  }

  /**
   * Ratis leaves that thread running when a log does not open, and hands out no such log.
   *
   * <p>Test: {@code aLogThatDoesNotOpenLeavesNoEvictionThread}.
   */
  static String evictionThreadName(RaftGroupMemberId member) {
    return member + "-cacheEviction-AwaitToRun";
  }

  /**
   * Ratis never evicts the entries of its open file, nor of the last closed one. This evicts those
   * of every file that ends at an index or before. The caller holds the log's write lock.
   *
   * <p>Test: {@code anIdleLogCachesNoEntry}.
   */
  static void evictUpTo(RaftLog log, long last) {
    Object closed = read(CACHE_CLOSED, read(LOG_CACHE, log));
    List<Object> files = new ArrayList<>((List<?>) read(SEGMENTS_LIST, closed));
    openFile(log).ifPresent(files::add);
    for (Object file : files) {
      if ((long) read(SEGMENT_LAST, file) <= last) {
        invoke(SEGMENT_EVICT, file);
      }
    }
  }

  /**
   * Ratis trims only closed files. {@code RaftLog.onSnapshotInstalled} closes the open one as this
   * does, but also drops the writes that wait. The caller holds the log's write lock. See {@link
   * OpenFile}.
   *
   * <p>Test: {@code rollingClosesTheOpenFile}.
   */
  static void closeOpenFile(RaftLog log) {
    openFile(log)
        .filter(file -> (long) read(SEGMENT_LAST, file) >= (long) read(SEGMENT_FIRST, file))
        .ifPresent(file -> {
          invoke(WRITER_CLOSE, writer(log), file);
          invoke(CACHE_ROLL, read(LOG_CACHE, log), false);
        });
  }

  private static Optional<Object> openFile(RaftLog log) {
    return Optional.ofNullable(read(CACHE_OPEN, read(LOG_CACHE, log)));
  }

  /**
   * Ratis closes a log without waking its writer, which waits out a poll of one second. See {@link
   * IdleWriter}.
   *
   * <p>Test: {@code closingALogWakesItsIdleWriter}.
   */
  static WriterThread writerThread(RaftLog log) {
    Object writer = writer(log);
    return new WriterThread(
        writer.toString(),
        (ExecutorService) read(WRITER_EXECUTOR, writer),
        (DataBlockingQueue<?>) read(WRITER_QUEUE, writer));
  }

  /** The thread that writes a log: its name, what runs it, and its tasks. */
  record WriterThread(String name, ExecutorService executor, DataBlockingQueue<?> queue) {}

  /**
   * Only the writer may change its buffer and its checksum, and Ratis calls nobody on that thread
   * before it writes an entry or while it is idle. So its queue is wrapped, and it is woken to poll
   * the wrapper. See {@link WriterTasks}.
   *
   * <p>Tests: {@code anIdleLogKeepsASmallBuffer}, {@code theWriterPollsItsNewQueueAtOnce}.
   */
  @SuppressWarnings("unchecked") // Of Ratis' tasks, whose class is not public.
  static void wrapWriterTasks(RaftLog log, UnaryOperator<Queue<Object>> wrap) {
    Object queue = read(WRITER_QUEUE, writer(log));
    Lock lock = (Lock) read(QUEUE_LOCK, queue);
    lock.lock();
    try {
      write(QUEUE_TASKS, queue, wrap.apply((Queue<Object>) read(QUEUE_TASKS, queue)));
      ((Condition) read(QUEUE_NOT_EMPTY, queue)).signal();
    } finally {
      lock.unlock();
    }
  }

  /** Tells the size of the entry that a task writes, for {@link #replaceWriteBuffer}. */
  @SuppressWarnings("unchecked") // Of Ratis' tasks, whose class is not public.
  static ToLongFunction<Object> entryBytes(RaftLog log) {
    return (ToLongFunction<Object>) read(QUEUE_BYTES, read(WRITER_QUEUE, writer(log)));
  }

  /** The buffer that {@link #replaceWriteBuffer} replaces. */
  static ByteBuffer writeBuffer(RaftLog log) {
    return (ByteBuffer) read(WRITER_BUFFER, writer(log));
  }

  /**
   * Ratis refuses a direct buffer that is smaller than the largest entry, and keeps one for each
   * open log. For the writer's thread. See {@link WriteBuffer}.
   *
   * <p>Tests: {@code anIdleLogKeepsASmallBuffer}, {@code
   * RatisReplicatedLogsIT.keepsEntriesOfAnySizeWhileItsBufferGrowsAndShrinks}.
   */
  static void replaceWriteBuffer(RaftLog log, ByteBuffer buffer) {
    // The writer hands its buffer to each file that it opens, and the open one has it already.
    write(WRITER_BUFFER, writer(log), buffer);
    output(log).ifPresent(file -> write(CHANNEL_BUFFER, read(STREAM_CHANNEL, file), buffer));
  }

  /** The file that the writer has open, for {@link #replaceChecksum}. */
  static Optional<SegmentedRaftLogOutputStream> output(RaftLog log) {
    return Optional.ofNullable((SegmentedRaftLogOutputStream) read(WRITER_STREAM, writer(log)));
  }

  /**
   * Ratis computes CRC32C from tables, which takes half the time of its writer. For the writer's
   * thread. See {@link FastChecksum}.
   *
   * <p>Test: {@code eachFileIsWrittenWithTheFastChecksum}.
   */
  static void replaceChecksum(SegmentedRaftLogOutputStream file, PureJavaCrc32C checksum) {
    write(STREAM_CHECKSUM, file, checksum);
  }

  private static Object writer(RaftLog log) {
    return read(LOG_WRITER, log);
  }

  private static Object read(Field field, Object owner) {
    try {
      return field.get(owner);
    } catch (IllegalAccessException e) {
      throw mismatch(field.toString(), e);
    }
  }

  private static void write(Field field, Object owner, Object value) {
    try {
      field.set(owner, value);
    } catch (IllegalAccessException e) {
      throw mismatch(field.toString(), e);
    }
  }

  private static void invoke(Method method, Object owner, Object... arguments) {
    try {
      method.invoke(owner, arguments);
    } catch (InvocationTargetException e) {
      throw new IllegalStateException(method + " failed", e.getCause());
    } catch (IllegalAccessException e) {
      throw mismatch(method.toString(), e);
    }
  }

  private static Class<?> type(String name) {
    try {
      return Class.forName(name, false, RatisInternals.class.getClassLoader());
    } catch (ClassNotFoundException e) {
      throw mismatch("class " + name, e);
    }
  }

  private static Field field(Class<?> owner, String name, Class<?> type) {
    try {
      Field field = owner.getDeclaredField(name);
      if (!type.isAssignableFrom(field.getType())) {
        throw new NoSuchFieldException(field + " is no " + type.getName());
      }
      field.setAccessible(true);
      return field;
    } catch (NoSuchFieldException e) {
      throw mismatch("field " + owner.getName() + "." + name, e);
    }
  }

  private static Method method(Class<?> owner, String name, Class<?>... parameters) {
    try {
      Method method = owner.getDeclaredMethod(name, parameters);
      method.setAccessible(true);
      return method;
    } catch (NoSuchMethodException e) {
      throw mismatch("method " + owner.getName() + "." + name, e);
    }
  }

  private static LinkageError mismatch(String member, ReflectiveOperationException cause) {
    return new LinkageError(
        "cannot patch Apache Ratis: %s is not as in release %s; %s"
            .formatted(member, RatisVersion.TESTED, RatisVersion.REMEDY),
        cause);
  }
}
