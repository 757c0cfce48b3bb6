package io.vicinal.cluster.raft.ratis;

import java.io.IOException;
import java.util.Optional;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.util.function.CheckedFunction;

/**
 * Has Ratis call other nodes over {@link PeerChannel}s. Ratis 3.3 has no setting for its channels,
 * which send no pings: they would wait on a vanished address until TCP gives up.
 */
final class RaftChannels {
  private static final String FACTORY = "createProxy";

  private RaftChannels() {}

  /** For a server that has called nobody yet. */
  static void install(RaftServer server, Optional<SslContext> tls) {
    Object clients = ((GrpcServicesImpl) server.getServerRpc()).getProxies();
    @SuppressWarnings("unchecked") // The type of the field, whose result is not public.
    CheckedFunction<RaftPeer, Object, IOException> original =
        RatisFields.read(clients, FACTORY, CheckedFunction.class);
    CheckedFunction<RaftPeer, Object, IOException> factory =
        peer -> withPeerChannels(original.apply(peer), peer, tls);
    RatisFields.write(clients, FACTORY, factory);
  }

  private static Object withPeerChannels(Object client, RaftPeer peer, Optional<SslContext> tls) {
    ManagedChannel entries = replace(client, "channel", peer, tls);
    ManagedChannel heartbeats = replace(client, "hbChannel", peer, tls);
    RatisFields.write(
        client, "blockingStub", RaftServerProtocolServiceGrpc.newBlockingStub(entries));
    RatisFields.write(client, "asyncStub", RaftServerProtocolServiceGrpc.newStub(entries));
    RatisFields.write(client, "hbAsyncStub", RaftServerProtocolServiceGrpc.newStub(heartbeats));
    return client;
  }

  private static ManagedChannel replace(
      Object client, String field, RaftPeer peer, Optional<SslContext> tls) {
    int window = GrpcConfigKeys.FLOW_CONTROL_WINDOW_DEFAULT.getSizeInt();
    ManagedChannel channel =
        PeerChannel.open(
            peer.getId().toString(),
            peer.getAddress(),
            tls,
            builder -> builder.disableRetry().flowControlWindow(window));
    RatisFields.read(client, field, ManagedChannel.class).shutdownNow();
    RatisFields.write(client, field, channel);
    return channel;
  }
}
