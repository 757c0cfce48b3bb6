package io.vicinal.cluster.raft.ratis;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.request.TraceContext;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.peer.Peers;
import io.vicinal.cluster.raft.LogMember;
import io.vicinal.core.engine.FutureValue;
import io.vicinal.testkit.TestPorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.ratis.thirdparty.io.grpc.ConnectivityState;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.ServerStreamTracer;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Requests over streams, to a server that has nothing but the service. */
class PeerStreamsTest {
  private final LogMember other = new LogMember("b", "127.0.0.1", TestPorts.reserve());
  private final PeerService service = new PeerService(LogThreads.ANSWERS);
  private final PeerPort port = new PeerPort(List.of(other), Optional.empty(), LogThreads.ANSWERS);
  private final Peers peers = port.overStreams();
  private final ManagedChannel channel =
      PeerChannel.open("b", other.address(), Optional.empty(), UnaryOperator.identity());
  private final AtomicInteger opened = new AtomicInteger();
  private final AtomicInteger ended = new AtomicInteger();
  private final CompletableFuture<Boolean> arrived = new CompletableFuture<>();
  private final CompletableFuture<ByteBuffer> late = new CompletableFuture<>();
  private Server server;

  PeerStreamsTest() throws IOException {
    service.answer(this::echo);
    server = listen();
  }

  @AfterEach
  void stop() {
    late.complete(ByteBuffer.allocate(0));
    port.close();
    channel.shutdownNow();
    server.shutdownNow();
  }

  @Test
  void oneStreamCarriesRequestsOfAnySizeTheirTracesAndTheirErrors() {
    String trace = "00-0bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";
    for (String text : List.of("", "a", "abc".repeat(2_000_000))) {
      assertThat(ask(text)).isEqualTo(text);
    }
    assertThat(TraceContext.parse(trace).call(() -> ask("trace"))).isEqualTo(trace);
    assertRefused(ErrorCode.OVERLOADED, () -> ask("refuse"), "no room");
    assertThat(ask("trace")).isEqualTo("none");
    assertThat(opened).hasValue(1);
  }

  @Test
  void aRequestThatWaitsHoldsUpNoOther() {
    CompletableFuture<ByteBuffer> waiting = peers.ask("b", bytes("wait"));
    arrived.join();

    List<CompletableFuture<ByteBuffer>> others =
        IntStream.range(0, 300).mapToObj(number -> peers.ask("b", bytes("" + number))).toList();

    for (int number = 0; number < others.size(); number++) {
      assertThat(text(others.get(number))).isEqualTo("" + number);
    }
    late.complete(bytes("at last"));
    assertThat(text(waiting)).isEqualTo("at last");
    await().until(() -> opened.get() - ended.get() <= 64);
  }

  @Test
  void whatFollowsAnAnswerMayWaitForAnother() {
    ByteBuffer write = new PeerRequest(PeerRequest.Kind.WRITE, new UUID(0, 0), bytes("")).encode();
    service.answer(request -> request.equals(write) ? late : echo(request));
    CompletableFuture<String> second = peers.ask("b", write).thenApply(first -> ask("second"));

    late.complete(bytes("first"));

    assertThat(second.join()).isEqualTo("second");
  }

  @Test
  void theOutcomeIsUnknownOnlyOfWhatWasSent() throws IOException, InterruptedException {
    ask("opens the stream");
    CompletableFuture<ByteBuffer> sent = peers.ask("b", bytes("wait"));
    arrived.join();
    ask("leaves another one idle");

    server.shutdownNow().awaitTermination();

    assertRefused(ErrorCode.UNKNOWN_OUTCOME, () -> text(sent), "node b did not respond");
    await().untilAsserted(() -> assertRefused(ErrorCode.UNAVAILABLE, () -> ask("a"), "node b"));
    server = listen();
    await().ignoreException(VicinalException.class).until(() -> ask("back").equals("back"));
  }

  @Test
  void theFirstRequestAfterTheReturnOfANodeReachesIt() throws IOException, InterruptedException {
    PeerStreams streams =
        new PeerStreams(channel, Duration.ofMinutes(1), Duration.ofMinutes(1), System::nanoTime);
    server.shutdownNow().awaitTermination();
    assertThatThrownBy(streams.ask(bytes("a"))::join).hasMessageContaining("UNAVAILABLE");
    await().until(() -> channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE);

    server = listen();

    assertThat(PeerMessages.decode(streams.ask(bytes("back")).join())).isEqualTo(bytes("back"));
  }

  @Test
  void aStreamOutlivesTheCallInWhichItWasOpened() {
    try (Context.CancellableContext call = Context.current().withCancellation()) {
      call.run(() -> ask("a"));
    }
    assertThat(ask("b")).isEqualTo("b");
    assertThat(opened).hasValue(1);
  }

  @Test
  void aStreamIsEndedWhenItIsTooOldOrItsNodeHasMoved() {
    AtomicLong clock = new AtomicLong();
    Duration reuse = Duration.ofMinutes(1);
    PeerStreams streams = new PeerStreams(channel, reuse, reuse, clock::get);
    streams.ask(bytes("a")).join();
    clock.addAndGet(reuse.toNanos());
    CompletableFuture<ByteBuffer> underWay = streams.ask(bytes("wait"));
    arrived.join();
    streams.ask(bytes("b")).join();
    assertThat(opened).hasValue(3);

    streams.shutDown();
    late.complete(bytes("at last"));

    assertThat(text(underWay.thenApply(PeerMessages::decode))).isEqualTo("at last");
    await().until(channel::isTerminated);
  }

  @Test
  void aRequestWithoutAnAnswerTimesOut() {
    PeerStreams streams = new PeerStreams(channel, Duration.ZERO, Duration.ofMillis(50), () -> 0);

    assertThatThrownBy(streams.ask(bytes("wait"))::join).hasMessageContaining("DEADLINE_EXCEEDED");
  }

  private CompletableFuture<ByteBuffer> echo(ByteBuffer request) {
    return CompletableFuture.completedFuture(
        switch (StandardCharsets.UTF_8.decode(request.duplicate()).toString()) {
          case "trace" -> bytes(TraceContext.current().traceparent().orElse("none"));
          case "refuse" -> throw new VicinalException(ErrorCode.OVERLOADED, "no room");
          case "wait" -> {
            arrived.complete(true);
            yield late.join();
          }
          default -> request;
        });
  }

  private Server listen() throws IOException {
    return service
        .addTo(NettyServerBuilder.forAddress(new InetSocketAddress(other.host(), other.port())))
        .maxInboundMessageSize(Integer.MAX_VALUE)
        .addStreamTracerFactory(new Counting())
        .build()
        .start();
  }

  private final class Counting extends ServerStreamTracer.Factory {
    @Override
    public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
      opened.incrementAndGet();
      return new ServerStreamTracer() {
        @Override
        public void streamClosed(Status status) {
          ended.incrementAndGet();
        }
      };
    }
  }

  private String ask(String request) {
    return text(peers.ask("b", bytes(request)));
  }

  private static ByteBuffer bytes(String text) {
    return StandardCharsets.UTF_8.encode(text);
  }

  private static String text(CompletableFuture<ByteBuffer> answer) {
    return StandardCharsets.UTF_8.decode(FutureValue.of(answer)).toString();
  }
}
