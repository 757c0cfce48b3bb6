package io.vicinal.cluster.raft.ratis;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.raft.LogMember;
import io.vicinal.cluster.tls.ReloadingCredentials;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.TrustManager;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** The settings of Ratis, each with the reason why it is not left at its default. */
final class RatisSettings {
  /** What Ratis puts around our entry: numbers, the identity of the call, the envelope. */
  private static final int OVERHEAD_BYTES = 4096;

  /** What its log puts around that: a length before it and a checksum behind it. */
  private static final int FRAME_BYTES = 8;

  /** By how much the open file of a log is ahead of its end: most small entries do not grow it. */
  private static final int PREALLOCATED_BYTES = 64 << 10;

  /** A pause, and the number of attempts with that pause: first ten, then as many as it takes. */
  private static final String ATTEMPTS = "1ms,10,1s," + Integer.MAX_VALUE;

  private static final TimeDuration NEVER = TimeDuration.valueOf(1000, TimeUnit.DAYS);

  private RatisSettings() {}

  /** For a node whose logs have no other members. */
  static RaftProperties alone(RatisOptions options) {
    RaftProperties properties = shared(options);
    // It listens where only this machine can reach it.
    GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
    GrpcConfigKeys.Server.setPort(properties, 0);
    // A group of one has nobody to wait for before it elects itself.
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, millis(5));
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, millis(10));
    // A pause is no reason to give up a leadership that nobody else could take.
    RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, NEVER);
    return properties;
  }

  /** For a node whose logs have others, which reach it at an address. */
  static RaftProperties member(RatisOptions options, LogMember self) {
    RaftProperties properties = shared(options);
    RaftConfigKeys.Rpc.setType(properties, new PromptAppender.Rpc());
    // Writes on their way to the leader are as large as their client made them.
    GrpcConfigKeys.setMessageSizeMax(properties, SizeInBytes.valueOf(Integer.MAX_VALUE));
    GrpcConfigKeys.Server.setHost(properties, self.host());
    GrpcConfigKeys.Server.setPort(properties, self.port());
    // For FirstElections. A node that comes back and asks early unseats nobody: it is a pre-vote.
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, millis(100));
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, millis(2000));
    // A leader that lost its majority stays out of elections for ten seconds by default, even when
    // it alone has the entries to win one.
    RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, millis(3000));
    // Whoever asks a follower whether it has everything is told by way of the leader.
    RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
    // By default a node that is back hears of the leader five seconds later, and after a thousand
    // attempts there are no pauses between them.
    RaftServerConfigKeys.Log.Appender.setRetryPolicy(properties, ATTEMPTS);
    // The default has a new member vote that lacks a thousand entries, of whatever size.
    RaftServerConfigKeys.setStagingCatchupGap(properties, 10);
    // There are no files that Ratis could copy.
    RaftServerConfigKeys.Log.Appender.setInstallSnapshotEnabled(properties, false);
    return properties;
  }

  /** For what the node listens with, whatever it is asked there, and its calls of others alike. */
  static Parameters tls(ReloadingCredentials credentials) {
    TrustManager members =
        credentials
            .trust()
            .orElseThrow(() ->
                new VicinalException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "authorities of TLS are not set; expected a file with the certificates of"
                        + " those who sign the ones of members"));
    Parameters parameters = new Parameters();
    GrpcConfigKeys.TLS.setConf(
        parameters,
        GrpcTlsConfig.newBuilder()
            .setKeyManager(credentials.identity())
            .setTrustManager(members)
            .setMutualTls(true)
            // The default of a server is a native library, which not every Linux can load.
            .setSslProvider(SslProvider.JDK)
            .build());
    return parameters;
  }

  private static RaftProperties shared(RatisOptions options) {
    RaftProperties properties = new RaftProperties();
    log(properties, options);
    snapshots(properties);
    timing(properties);
    return properties;
  }

  static void storage(RaftProperties properties, Path directory) {
    RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
  }

  private static void log(RaftProperties properties, RatisOptions options) {
    SizeInBytes entry = SizeInBytes.valueOf(options.maxEntryBytes() + (long) OVERHEAD_BYTES);
    SizeInBytes segment = SizeInBytes.valueOf(options.segmentBytes());
    // The size of the largest entry. WriteBuffer shrinks the buffer as soon as a log is open.
    RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, entry);
    RaftServerConfigKeys.Log.setWriteBufferSize(
        properties, SizeInBytes.valueOf(entry.getSize() + FRAME_BYTES));
    GrpcConfigKeys.setMessageSizeMax(properties, SizeInBytes.valueOf(entry.getSize() + (4L << 20)));
    RaftServerConfigKeys.Log.setSegmentSizeMax(properties, segment);
    RaftServerConfigKeys.Log.setPreallocatedSize(
        properties, SizeInBytes.valueOf(PREALLOCATED_BYTES));
    // The default keeps 200 MB of entries a log in memory, for followers that lag.
    RaftServerConfigKeys.Log.setSegmentCacheNumMax(properties, 1);
    RaftServerConfigKeys.Log.setSegmentCacheSizeMax(properties, segment);
    // An acknowledged entry is on the disk: spelt out, although these are the defaults.
    RaftServerConfigKeys.Log.setUnsafeFlushEnabled(properties, false);
    RaftServerConfigKeys.Log.setAsyncFlushEnabled(properties, false);
    // The default drops a batch that begins like one still being written, and acknowledges all of
    // it. DurableAcknowledgements covers what is repeated without that.
    RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
    // A torn end is cut before Ratis sees it; everything else that cannot be read is damage.
    RaftServerConfigKeys.Log.setCorruptionPolicy(
        properties, RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION);
    // An entry after every commit that only says so costs a sync each. Our envelopes say it.
    RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
    // The default keeps a thousand entries, of whatever size, beyond what may go.
    RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
    RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
  }

  /** The state machine decides when its state is durable; Ratis never takes a snapshot itself. */
  private static void snapshots(RaftProperties properties) {
    RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, false);
    RaftServerConfigKeys.Snapshot.setTriggerWhenStopEnabled(properties, false);
    RaftServerConfigKeys.Snapshot.setTriggerWhenRemoveEnabled(properties, false);
    RaftServerConfigKeys.Snapshot.setCreationGap(properties, 1);
  }

  private static void timing(RaftProperties properties) {
    // The default of 150 ms elects a new leader for a slow sync, or a pause of the collector. An
    // idle leader wakes up once in the longer of the two, also when it has no followers.
    RaftServerConfigKeys.Rpc.setTimeoutMin(properties, millis(1000));
    RaftServerConfigKeys.Rpc.setTimeoutMax(properties, millis(2000));
    // A laptop that slept, or a long pause of the collector, is no reason to close the server.
    RaftServerConfigKeys.setCloseThreshold(properties, NEVER);
    // Ratis warns of every pause of a third of a second.
    RaftServerConfigKeys.setSleepDeviationThreshold(
        properties, TimeDuration.valueOf(5, TimeUnit.SECONDS));
    // Calls are made in this process and never repeated with the same number.
    RaftServerConfigKeys.RetryCache.setExpiryTime(
        properties, TimeDuration.valueOf(1, TimeUnit.SECONDS));
  }

  private static TimeDuration millis(int count) {
    return TimeDuration.valueOf(count, TimeUnit.MILLISECONDS);
  }
}
