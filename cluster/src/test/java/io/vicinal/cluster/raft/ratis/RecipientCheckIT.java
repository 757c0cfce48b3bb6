package io.vicinal.cluster.raft.ratis;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.ErrorCode;
import io.vicinal.cluster.peer.Peers;
import io.vicinal.cluster.raft.LogMember;
import io.vicinal.core.engine.FutureValue;
import io.vicinal.testkit.TestPorts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.stub.AbstractStub;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Node a has the address at which it expects node b, and so calls itself. */
class RecipientCheckIT {
  private static final String REJECTION = "node 'a' answers at the address of node 'b'";

  private final LogMember a = new LogMember("a", "127.0.0.1", TestPorts.reserve());
  private final LogMember b = new LogMember("b", a.host(), a.port());
  private final RatisReplicatedLogs logs;

  RecipientCheckIT(@TempDir Path folder) {
    logs =
        RatisReplicatedLogs.start(folder, a, List.of(a, b), RatisOptions.DEFAULT, Optional.empty());
    logs.answer(CompletableFuture::completedFuture);
  }

  @AfterEach
  void stop() {
    logs.close();
  }

  @Test
  void aRequestForAnotherNodeIsSafeToRetry() {
    for (Peers peers : List.of(logs.peers(), logs.peers().overStreams())) {
      assertRefused(ErrorCode.UNAVAILABLE, () -> ask(peers, "b"), REJECTION);
      assertThat(ask(peers, "a").remaining()).isEqualTo(3);
    }
  }

  @Test
  void noNodeVotesForAnother() {
    RaftServerRpc rpc = logs.server().getServerRpc();
    RaftPeer peer = RatisReplicatedLogs.peer(b);
    rpc.addRaftPeers(List.of(peer));

    // A vote has a short deadline, which a busy machine may miss.
    await()
        .atMost(Replica.PATIENCE)
        .untilAsserted(() ->
            assertThatThrownBy(() -> rpc.requestVote(voteOfB())).hasMessageContaining(REJECTION));
  }

  /** Votes, questions of readers and entries, and heartbeats each have a stub of their own. */
  @Test
  @Tag("slow") // noNodeVotesForAnother checks the recipient of one of these calls.
  void everyCallOfRatisNamesItsRecipient() throws IOException {
    Object client =
        ((GrpcServicesImpl) logs.server().getServerRpc())
            .getProxies()
            .computeIfAbsent(RatisReplicatedLogs.peer(b))
            .get();
    List<ManagedChannel> channels =
        Stream.of("blockingStub", "asyncStub", "hbAsyncStub")
            .map(name -> PrivateField.read(client, name, AbstractStub.class))
            .map(stub -> (ManagedChannel) stub.getChannel())
            .toList();

    for (ManagedChannel channel : channels) {
      assertThatThrownBy(
              () -> RaftServerProtocolServiceGrpc.newBlockingStub(channel).requestVote(voteOfB()))
          .hasMessageContaining(REJECTION);
    }
    logs.close();
    assertThat(channels).allMatch(ManagedChannel::isShutdown);
  }

  private RequestVoteRequestProto voteOfB() {
    return RequestVoteRequestProto.newBuilder()
        .setServerRequest(
            RaftRpcRequestProto.newBuilder()
                .setReplyId(RatisReplicatedLogs.peer(b).getId().toByteString())
                .setRaftGroupId(
                    RaftGroupIdProto.newBuilder()
                        .setId(RaftGroupId.valueOf(Replica.LOG).toByteString())))
        .build();
  }

  private static ByteBuffer ask(Peers peers, String node) {
    return FutureValue.of(peers.ask(node, ByteBuffer.allocate(3)));
  }
}
