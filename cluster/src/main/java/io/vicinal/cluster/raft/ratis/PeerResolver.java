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

  /** For the thread that has set {@link #resolving}. */
  private Set<EquivalentAddressGroup> reported = Set.of();

  private PeerResolver(URI target, AtomicReference<List<EquivalentAddressGroup>> known) {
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
      List<EquivalentAddressGroup> found = lookUp();
      if (!reported.equals(Set.copyOf(found))) {
        reported = Set.copyOf(found);
        channel.onResult(
            ResolutionResult.newBuilder().setAddressesOrError(StatusOr.fromValue(found)).build());
      }
    } catch (UnknownHostException e) {
      channel.onError(Status.UNAVAILABLE.withDescription(e.getMessage()).withCause(e));
    } finally {
      resolving.set(false);
    }
  }

  private List<EquivalentAddressGroup> lookUp() throws UnknownHostException {
    try {
      known.set(
          Stream.of(InetAddress.getAllByName(target.getHost()))
              .map(
                  each -> new EquivalentAddressGroup(new InetSocketAddress(each, target.getPort())))
              .toList());
    } catch (UnknownHostException e) {
      if (last().isEmpty()) {
        throw e;
      }
      logger.debug("{} does not resolve; keeping {}", target.getHost(), last(), e);
    }
    return last();
  }

  private List<EquivalentAddressGroup> last() {
    return Objects.requireNonNull(known.get());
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
