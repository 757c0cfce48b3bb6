package io.vicinal.server.flight.call;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.cluster.admission.Admission;
import io.vicinal.cluster.admission.Remedy;
import io.vicinal.cluster.admission.RequestAccount;
import io.vicinal.core.memory.MemoryBudget;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Charges a call's memory from its first byte until both its work and its transport have ended: the
 * last batch of a slow reader outlasts the work, and a cancelled search the transport. Thread safe.
 *
 * <p>gRPC hands a message over only when it is whole. A tracer sees it arrive, and so can refuse
 * the call in the middle of one. It cannot stop the bytes, which gRPC keeps until the call is
 * closed. So a message that passes the limit has the call closed at once, and one that goes on
 * arriving even then has it reset.
 */
public final class CallMemory extends ServerStreamTracer {
  private static final Context.Key<CallMemory> KEY = Context.key("vicinal-memory");

  /** Twice gRPC's largest flow-control window: what may be on its way when a call is closed. */
  private static final long OVERRUN_BYTES = 16L << 20;

  private final RequestAccount account;
  private final RequestMeter messages;
  private final int copies;
  private final long maxMessageBytes;
  private final Remedy remedy;
  private final CompletableFuture<VicinalException> oversize = new CompletableFuture<>();
  private final CompletableFuture<VicinalException> refusal = new CompletableFuture<>();
  private long wireBytes;
  private long plainBytes;
  private int users = 1;

  private CallMemory(RequestAccount account, String method, long maxMessageBytes) {
    this.maxMessageBytes = maxMessageBytes;
    this.account = account;
    this.messages = account.meter();
    boolean put = method.endsWith("/DoPut");
    boolean exchange = method.endsWith("/DoExchange");
    // Batches stay in one buffer; other messages are copied from protobuf's array to ours.
    this.copies = put || exchange ? 1 : 2;
    this.remedy = put ? Remedy.WRITE : exchange ? Remedy.SEARCH : Remedy.ANY;
    account.advise(remedy);
  }

  public static ServerStreamTracer.Factory factory(Admission admission, long maxMessageBytes) {
    return new ServerStreamTracer.Factory() {
      @Override
      public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        return new CallMemory(admission.open(), method, maxMessageBytes);
      }
    };
  }

  /** That of the call that this thread works for. */
  public static CallMemory current() {
    return Objects.requireNonNull(KEY.get(), "not a thread of a call");
  }

  public RequestAccount account() {
    return account;
  }

  /** Keeps the account open until {@link #release}. */
  public synchronized void retain() {
    users++;
  }

  public synchronized void release() {
    if (--users == 0) {
      account.close();
    }
  }

  /** Ends the call for what its client sent; the first reason counts. */
  void refuse(VicinalException reason) {
    refusal.complete(reason);
  }

  boolean isRefused() {
    return refusal.isDone();
  }

  /** Throws the reason, once the call is refused. */
  public void requireAdmitted() {
    if (refusal.isDone()) {
      throw refusal.join();
    }
  }

  /** The listener runs on the thread that refuses, which may be the transport's. */
  void onRefusal(Consumer<VicinalException> listener) {
    var unused = refusal.thenAccept(listener);
  }

  /** As {@link #onRefusal}, for a message above the limit, also if the call was refused before. */
  void onOversize(Consumer<VicinalException> listener) {
    var unused = oversize.thenAccept(listener);
  }

  /** Whether the client's batches change records. */
  boolean isWrite() {
    return remedy == Remedy.WRITE;
  }

  /** Says that the message which was arriving is whole; returns its bytes, for {@link #free}. */
  synchronized long endMessage() {
    long bytes = arriving();
    wireBytes = 0;
    plainBytes = 0;
    return bytes;
  }

  void free(long messageBytes) {
    messages.giveBack(messageBytes);
  }

  @Override
  public Context filterContext(Context context) {
    return context.withValue(KEY, this);
  }

  @Override
  public void inboundWireSize(long bytes) {
    arrive(bytes, 0);
  }

  @Override
  public void inboundUncompressedSize(long bytes) {
    arrive(0, bytes);
  }

  @Override
  public void streamClosed(Status status) {
    release();
  }

  private void arrive(long wire, long plain) {
    long more = add(wire, plain);
    long beyond = messageBytes() - maxMessageBytes;
    if (beyond <= 0) {
      charge(more);
    } else if (!oversize.isDone()) {
      oversize.complete(tooLarge());
      refuse(oversize.join());
    } else if (beyond > OVERRUN_BYTES) {
      throw Status.RESOURCE_EXHAUSTED
          .withDescription(oversize.join().getMessage())
          .asRuntimeException();
    }
  }

  private VicinalException tooLarge() {
    return new VicinalException(
        ErrorCode.TOO_LARGE,
        "a Flight message exceeds the limit of %s; %s"
            .formatted(MemoryBudget.describe(maxMessageBytes), remedy.text()));
  }

  private synchronized long add(long wire, long plain) {
    long before = arriving();
    wireBytes += wire;
    plainBytes += plain;
    return arriving() - before;
  }

  private long arriving() {
    return copies * messageBytes();
  }

  private synchronized long messageBytes() {
    return Math.max(wireBytes, plainBytes);
  }

  private void charge(long bytes) {
    try {
      if (!isRefused()) {
        messages.take(bytes);
      }
    } catch (VicinalException e) {
      refuse(e);
    }
  }
}
