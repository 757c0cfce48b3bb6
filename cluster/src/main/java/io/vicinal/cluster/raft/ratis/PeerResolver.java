package io.vicinal.cluster.raft.ratis;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.io.grpc.EquivalentAddressGroup;
import org.apache.ratis.thirdparty.io.grpc.NameResolver;
import org.apache.ratis.thirdparty.io.grpc.NameResolverProvider;
import org.apache.ratis.thirdparty.io.grpc.NameResolverRegistry;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusOr;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks up a node's host whenever gRPC asks, which it does after each failure.
 *
 * <p>gRPC's own resolver ignores such requests for 30 seconds, and closes a working connection when
 * a look-up fails. This one keeps the last addresses then, so a cluster outlives its name server.
 * The JVM's cache limits the rate of queries.
 */
final class PeerResolver extends NameResolver {
  private static final Logger logger = LoggerFactory.getLogger(PeerResolver.class);
  private static final String SCHEME = "vicinal-peer";

  /**
   * The addresses last found. The channel keeps them, since it makes a resolver after each rest.
   */
  private static final Args.Key<AtomicReference<List<EquivalentAddressGroup>>> KNOWN =
      Args.Key.create("known addresses");

  static {
    NameResolverRegistry.getDefaultRegistry().register(new Provider());
  }

  private final URI target;
  private final AtomicReference<List<EquivalentAddressGroup>> known;
  private final AtomicBoolean resolving = new AtomicBoolean();
  private volatile @Nullable Listener2 listener;

  /** For {@link #start}, and then for the thread that has set {@link #resolving}. */
  private Set<EquivalentAddressGroup> reported = Set.of();

  PeerResolver(URI target, AtomicReference<List<EquivalentAddressGroup>> known) {
    this.target = target;
    this.known = known;
  }

  /** The builder of one channel that resolves {@code HOST:PORT} in this way. */
  static NettyChannelBuilder channelTo(String address) {
    String target = SCHEME + "://" + address;
    if (URI.create(target).getHost() == null) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          "a node's address is '" + address + "'; expected a host of letters, digits, '-' and '.'");
    }
    return NettyChannelBuilder.forTarget(target)
        .setNameResolverArg(KNOWN, new AtomicReference<>(List.of()));
  }

  @Override
  public String getServiceAuthority() {
    return target.getAuthority();
  }

  @Override
  public void start(Listener2 channel) {
    listener = channel;
    List<EquivalentAddressGroup> last = Objects.requireNonNull(known.get());
    if (!last.isEmpty()) {
      // A name server that is gone may take long to fail.
      report(last, channel);
    }
    refresh();
  }

  @Override
  public void refresh() {
    Listener2 channel = listener;
    if (channel != null && resolving.compareAndSet(false, true)) {
      LogThreads.ANSWERS.execute(() -> resolve(channel));
    }
  }

  private void resolve(Listener2 channel) {
    try {
      List<EquivalentAddressGroup> found =
          Stream.of(InetAddress.getAllByName(target.getHost()))
              .map(
                  each -> new EquivalentAddressGroup(new InetSocketAddress(each, target.getPort())))
              .toList();
      known.set(found);
      report(found, channel);
    } catch (UnknownHostException e) {
      if (reported.isEmpty()) {
        channel.onError(Status.UNAVAILABLE.withDescription(e.getMessage()).withCause(e));
      } else {
        logger.debug("{} does not resolve; keeping {}", target.getHost(), reported, e);
      }
    } finally {
      resolving.set(false);
    }
  }

  private void report(List<EquivalentAddressGroup> addresses, Listener2 channel) {
    if (!reported.equals(Set.copyOf(addresses))) {
      reported = Set.copyOf(addresses);
      channel.onResult(
          ResolutionResult.newBuilder().setAddressesOrError(StatusOr.fromValue(addresses)).build());
    }
  }

  @Override
  public void shutdown() {
    listener = null;
  }

  private static final class Provider extends NameResolverProvider {
    @Override
    public NameResolver newNameResolver(URI target, Args arguments) {
      return new PeerResolver(target, Objects.requireNonNull(arguments.getArg(KNOWN)));
    }

    @Override
    public String getDefaultScheme() {
      return SCHEME;
    }

    @Override
    protected boolean isAvailable() {
      return true;
    }

    /** The lowest: targets without a scheme are not its business. */
    @Override
    protected int priority() {
      return 0;
    }
  }
}
