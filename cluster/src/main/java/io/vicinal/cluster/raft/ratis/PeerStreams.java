package io.vicinal.cluster.raft.ratis;

import io.vicinal.api.internal.request.TraceContext;
import io.vicinal.cluster.raft.ratis.PeerMessages.Traced;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to one node over gRPC streams that are used again, as HTTP's keep-alive uses
 * connections (decision 0096). Thread safe.
 *
 * <p>A stream carries one request at a time, so a large or slow request holds up no other, and a
 * failure concerns only one. A stream takes requests for a limited time and has a deadline beyond
 * that, so no request needs a timer of its own.
 *
 * <p>This object's lock guards {@link #idle} and each stream's state. A stream's own lock orders
 * the use of its call, and is never taken by the transport's thread.
 */
final class PeerStreams {
  private static final int MOST_IDLE = 64;

  private final ManagedChannel channel;
  private final Duration reuse;
  private final Duration timeout;
  private final LongSupplier clock;

  /** The last used comes first. */
  private final Deque<Stream> idle = new ArrayDeque<>();

  /**
   * Streams on a channel.
   *
   * @param reuse for how long a stream takes requests
   * @param timeout the least time that a request is given
   * @param clock in nanoseconds, monotonic
   */
  PeerStreams(ManagedChannel channel, Duration reuse, Duration timeout, LongSupplier clock) {
    this.channel = channel;
    this.reuse = reuse;
    this.timeout = timeout;
    this.clock = clock;
  }

  /**
   * Sends a request in this thread's trace.
   *
   * @return completes on the transport's thread, with the answer's message or gRPC's exception
   */
  CompletableFuture<ByteBuffer> ask(ByteBuffer request) {
    CompletableFuture<ByteBuffer> answer = new CompletableFuture<>();
    Stream stream = claimIdle(answer);
    if (stream == null) {
      stream = new Stream(answer);
      stream.open();
    }
    stream.send(new Traced(TraceContext.current(), request));
    return answer;
  }

  private @Nullable Stream claimIdle(CompletableFuture<ByteBuffer> answer) {
    while (true) {
      Stream stream;
      synchronized (this) {
        stream = idle.pollFirst();
        if (stream == null) {
          return null;
        }
        if (clock.getAsLong() - stream.opened < reuse.toNanos()) {
          stream.awaited = answer;
          return stream;
        }
      }
      stream.end();
    }
  }

  /** Closes the channel, once the requests under way are answered. */
  void shutDown() {
    channel.shutdown();
    List<Stream> unused;
    synchronized (this) {
      unused = List.copyOf(idle);
      idle.clear();
    }
    unused.forEach(Stream::end);
  }

  private final class Stream extends ClientCall.Listener<ByteBuffer> {
    private final long opened = clock.getAsLong();
    private final ClientCall<Traced, ByteBuffer> call;
    private @Nullable CompletableFuture<ByteBuffer> awaited;

    Stream(CompletableFuture<ByteBuffer> answer) {
      this.awaited = answer;
      this.call = newCall();
    }

    synchronized void open() {
      call.start(this, new Metadata());
      // To ask for each answer would wake the transport's thread once more.
      call.request(Integer.MAX_VALUE);
    }

    synchronized void send(Traced request) {
      call.sendMessage(request);
    }

    synchronized void end() {
      call.halfClose();
    }

    @Override
    public void onMessage(ByteBuffer message) {
      CompletableFuture<ByteBuffer> answer;
      boolean isKept;
      synchronized (PeerStreams.this) {
        answer = takeAwaited();
        isKept = idle.size() < MOST_IDLE && !channel.isShutdown();
        if (answer != null && isKept) {
          idle.addFirst(this);
        }
      }
      if (answer == null) {
        throw new IllegalStateException("an answer of another node that nobody asked for");
      }
      if (!isKept) {
        LogThreads.ANSWERS.execute(this::end);
      }
      answer.complete(message);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      CompletableFuture<ByteBuffer> answer;
      synchronized (PeerStreams.this) {
        answer = takeAwaited();
        idle.remove(this);
      }
      if (answer != null) {
        answer.completeExceptionally(status.asRuntimeException(trailers));
      }
    }

    private @Nullable CompletableFuture<ByteBuffer> takeAwaited() {
      CompletableFuture<ByteBuffer> answer = awaited;
      awaited = null;
      return answer;
    }
  }

  /** In no context of this thread, whose end would cancel the call. */
  private ClientCall<Traced, ByteBuffer> newCall() {
    CallOptions options =
        CallOptions.DEFAULT
            .withDeadlineAfter(reuse.plus(timeout).toNanos(), TimeUnit.NANOSECONDS)
            .withExecutor(Runnable::run);
    Context outer = Context.ROOT.attach();
    try {
      return channel.newCall(PeerMessages.EXCHANGE, options);
    } finally {
      Context.ROOT.detach(outer);
    }
  }
}
