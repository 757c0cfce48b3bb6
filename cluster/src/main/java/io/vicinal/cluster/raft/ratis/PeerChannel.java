package io.vicinal.cluster.raft.ratis;

import java.net.ConnectException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ConnectivityState;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelOption;
import org.apache.ratis.thirdparty.io.netty.channel.ConnectTimeoutException;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;

/**
 * Opens channels that follow a node to its new address. Whatever became of the old address, the
 * connection ends and {@link PeerResolver} is asked again: it is refused, it fails its pings, or
 * another node's {@link RecipientCheck} rejects a call.
 */
final class PeerChannel implements ClientInterceptor {
  /** How long a node may be silent that is asked something, and then not even answer a ping. */
  static final long SILENCE_SECONDS = 10;

  /** An abandoned address often drops packets, and gRPC would try it for 30 seconds. */
  private static final int CONNECT_MILLIS = 5000;

  private final String node;
  private final ManagedChannel channel;

  /**
   * Whether the last call's connection was refused, so that another attempt is likely to end soon.
   * After one that timed out, calls fail at once while gRPC tries in the background.
   */
  private volatile boolean wasRefused;

  private PeerChannel(String node, NettyChannelBuilder builder) {
    this.node = node;
    this.channel = builder.intercept(this).build();
  }

  /**
   * A channel that connects when it is first used.
   *
   * @param address as in {@code db1:8742}; the name need not resolve yet
   * @param settings adds those of the caller
   */
  static ManagedChannel open(
      String node,
      String address,
      Optional<SslContext> tls,
      UnaryOperator<NettyChannelBuilder> settings) {
    NettyChannelBuilder builder =
        PeerResolver.channelTo(address)
            .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .keepAliveTime(SILENCE_SECONDS, TimeUnit.SECONDS)
            .keepAliveTimeout(SILENCE_SECONDS, TimeUnit.SECONDS);
    tls.ifPresentOrElse(builder::sslContext, builder::usePlaintext);
    return new PeerChannel(node, settings.apply(builder)).channel;
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    if (wasRefused && channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
      // gRPC would repeat its last failure without trying, though the node may be back.
      channel.enterIdle();
    }
    return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
      @Override
      public void start(ClientCall.Listener<R> listener, Metadata headers) {
        headers.put(RecipientCheck.RECIPIENT, node);
        super.start(reconnecting(listener), headers);
      }
    };
  }

  private <R> ClientCall.Listener<R> reconnecting(ClientCall.Listener<R> listener) {
    return new SimpleForwardingClientCallListener<>(listener) {
      @Override
      public void onClose(Status status, Metadata trailers) {
        wasRefused =
            status.getCause() instanceof ConnectException cause
                && !(cause instanceof ConnectTimeoutException);
        if (RecipientCheck.hasRejected(trailers)) {
          channel.enterIdle();
        } else if (!status.isOk() && !wasRefused) {
          // By itself gRPC would connect again after up to two minutes, and until then refuse.
          channel.resetConnectBackoff();
        }
        super.onClose(status, trailers);
      }
    };
  }
}
