package io.vicinal.client;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.vicinal.api.ErrorCategory;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.RateLimitedException;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.request.TraceContext;
import io.vicinal.api.internal.request.WriteAttempt;
import io.vicinal.arrow.ArrowMemory;
import io.vicinal.client.RemoteErrors.Effect;
import io.vicinal.protocol.collection.ReadColumns;
import io.vicinal.protocol.collection.SchemaKey;
import io.vicinal.protocol.transport.LayoutHeader;
import io.vicinal.protocol.transport.ProtocolVersion;
import io.vicinal.protocol.transport.RateLimitHeaders;
import io.vicinal.protocol.transport.SchemaHeader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.apache.arrow.flight.Action;
import org.apache.arrow.flight.CallOption;
import org.apache.arrow.flight.CallOptions;
import org.apache.arrow.flight.FlightCallHeaders;
import org.apache.arrow.flight.FlightClient;
import org.apache.arrow.flight.FlightGrpcUtils;
import org.apache.arrow.flight.HeaderCallOption;
import org.apache.arrow.flight.Result;
import org.apache.arrow.memory.BufferAllocator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A Flight client with our errors, retries and headers. Thread safe. */
final class Connection implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Connection.class);
  private static final ThreadLocal<Long> RETRIES = ThreadLocal.withInitial(() -> 0L);

  private final ConnectionOptions options;
  private final BufferAllocator allocator;
  private final ConnectionThreads threads;
  private final FailoverChannel channel;
  private final FlightClient client;
  private final RemoteErrors errors;
  private final SilenceWatch silence;
  private final Set<String> unknownActions;
  private final WriteAttempts attempts;
  private final AtomicBoolean closed;
  private final String schemaHeader;

  private Connection(
      ConnectionOptions options, BufferAllocator allocator, ChannelFactory channels) {
    this.options = options;
    this.allocator = allocator;
    this.threads = new ConnectionThreads();
    this.channel = new FailoverChannel(options, channels, threads);
    this.client = FlightGrpcUtils.createFlightClient(allocator, channel);
    this.errors = new RemoteErrors(options.uri());
    this.silence = new SilenceWatch(options, channel);
    this.unknownActions = ConcurrentHashMap.newKeySet();
    this.attempts = new WriteAttempts();
    this.closed = new AtomicBoolean();
    this.schemaHeader = SchemaHeader.CURRENT;
  }

  private Connection(Connection shared, String schemaHeader) {
    this.options = shared.options;
    this.allocator = shared.allocator;
    this.threads = shared.threads;
    this.channel = shared.channel;
    this.client = shared.client;
    this.errors = shared.errors;
    this.silence = shared.silence;
    this.unknownActions = shared.unknownActions;
    this.attempts = shared.attempts;
    this.closed = shared.closed;
    this.schemaHeader = schemaHeader;
  }

  /** A view of this connection whose calls name a schema. */
  Connection inSchema(SchemaKey schema) {
    return new Connection(this, schema.toString());
  }

  /** A view whose calls go by the present names, unless some have changed their meaning. */
  Connection byNamesOf(ReadColumns columns) {
    return new Connection(this, SchemaHeader.NAMES + columns);
  }

  /**
   * A connection, made when it is first used, that owns the allocator, also if this fails.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION} if this virtual machine does
   *     not let Arrow at its memory, and if a file of TLS cannot be read
   */
  static Connection open(ConnectionOptions options, BufferAllocator allocator) {
    try {
      ArrowMemory.requireAccess(allocator);
      return new Connection(options, allocator, ChannelFactory.of(options));
    } catch (RuntimeException | Error e) {
      allocator.close();
      throw e;
    }
  }

  /** Of several nodes, turns to the first that is ready, or else to the first that serves. */
  void chooseNode() {
    channel.chooseNode();
  }

  ConnectionOptions options() {
    return options;
  }

  BufferAllocator allocator() {
    requireOpen();
    return allocator;
  }

  FlightClient client() {
    requireOpen();
    return client;
  }

  WriteAttempts attempts() {
    return attempts;
  }

  SilenceWatch silence() {
    return silence;
  }

  VicinalException error(Throwable thrown, Effect effect) {
    return errors.of(thrown, effect);
  }

  /** False once the node has said that it lacks an action. */
  boolean mayKnow(String action) {
    return !unknownActions.contains(action);
  }

  /** Whether an error says that the node lacks an action; remembers it if so. */
  boolean learnsUnknown(String action, VicinalException error) {
    boolean unknown =
        error.code() == ErrorCode.INVALID_ARGUMENT
            && String.valueOf(error.getMessage())
                .startsWith("action '" + action + "'; expected one of");
    if (unknown) {
      unknownActions.add(action);
    }
    return unknown;
  }

  /** Runs an action that changes nothing; empty if the node lacks it. */
  Optional<byte[]> readIfKnown(String type, byte[] body) {
    try {
      return Optional.of(attempt(Effect.NONE, () -> action(type, body)));
    } catch (VicinalException e) {
      if (learnsUnknown(type, e)) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** Runs an action, once. */
  byte[] action(String type, byte[] body) {
    return action(type, body, requestOptions());
  }

  /**
   * Runs an action that reads or writes all of a collection, once, for as long as the node lives.
   */
  byte[] longAction(String type, byte[] body) {
    return ConnectDeadline.run(
        silence, deadline -> action(type, body, with(streamOptions(), deadline)));
  }

  /** As {@link #longAction}, for an action that makes plain writes. */
  byte[] writeAction(String type, byte[] body) {
    WriteAttempt attempt = attempts.begin();
    try {
      CallOption[] named = optionsWith(headersOf(attempt));
      return ConnectDeadline.run(silence, deadline -> action(type, body, with(named, deadline)));
    } catch (RuntimeException e) {
      VicinalException error = error(e, Effect.WRITE);
      attempts.fail(attempt, error);
      throw error;
    } finally {
      attempts.end(attempt);
    }
  }

  private byte[] action(String type, byte[] body, CallOption[] callOptions) {
    byte[] answer = new byte[0];
    for (var results = client().doAction(new Action(type, body), callOptions);
        results.hasNext(); ) {
      Result result = results.next();
      answer = result.getBody();
    }
    return answer;
  }

  /** The options of a single request. */
  CallOption[] requestOptions() {
    return with(
        streamOptions(), CallOptions.timeout(options.requestTimeout().toMillis(), MILLISECONDS));
  }

  private static CallOption[] with(CallOption[] others, CallOption limit) {
    List<CallOption> all = new ArrayList<>(List.of(others));
    all.add(limit);
    return all.toArray(CallOption[]::new);
  }

  /** The options of a stream, which may take as long as it takes while there is progress. */
  CallOption[] streamOptions() {
    return optionsWith(new FlightCallHeaders());
  }

  /** The options of a stream of writes. */
  CallOption[] putOptions(WriteAttempt attempt) {
    FlightCallHeaders headers = headersOf(attempt);
    headers.insert(RateLimitHeaders.HEARTBEATS, "1");
    return optionsWith(headers);
  }

  private static FlightCallHeaders headersOf(WriteAttempt attempt) {
    FlightCallHeaders headers = new FlightCallHeaders();
    headers.insert(WriteAttempt.HEADER, attempt.toString());
    return headers;
  }

  private CallOption[] optionsWith(FlightCallHeaders headers) {
    headers.insert(ProtocolVersion.HEADER, ProtocolVersion.CURRENT.headerValue());
    headers.insert(LayoutHeader.NAME, LayoutHeader.STORAGE);
    headers.insert(SchemaHeader.NAME, schemaHeader);
    options.authorization().ifPresent(key -> headers.insert("authorization", key));
    Tracing.traceparent().ifPresent(trace -> headers.insert(TraceContext.HEADER, trace));
    return new CallOption[] {new HeaderCallOption(headers)};
  }

  /**
   * The result of a request, attempted as often as the policy says.
   *
   * @throws VicinalException the last attempt's, unless an earlier one may have had an effect: then
   *     that one's
   */
  <T> T attempt(Effect effect, Supplier<T> request) {
    return attempt(effect, options.retry(), request);
  }

  /** Attempts a request as often as the given policy says, instead of the connection's policy. */
  <T> T attempt(Effect effect, RetryPolicy policy, Supplier<T> request) {
    VicinalException reported = null;
    Retries retries = new Retries(policy);
    while (true) {
      try {
        channel.verifyLateNode();
        return withinRateLimit(effect, policy, request);
      } catch (RuntimeException e) {
        VicinalException error = error(e, effect);
        if (reported == null || reported.category() != ErrorCategory.UNKNOWN_OUTCOME) {
          reported = error;
        } else {
          reported.addSuppressed(error);
        }
        if (closed.get()
            || Thread.currentThread().isInterrupted()
            || !retries.allowsAnother(error)) {
          throw reported;
        }
        pause(retries.failed(error), reported);
        RETRIES.set(RETRIES.get() + 1);
      }
    }
  }

  /** One attempt, which waits for as long as the node refuses it for the key's rate limit. */
  private <T> T withinRateLimit(Effect effect, RetryPolicy policy, Supplier<T> request) {
    Duration waited = Duration.ZERO;
    while (true) {
      try {
        return request.get();
      } catch (RuntimeException e) {
        VicinalException error = errors.of(e, effect);
        Duration told = RateLimitedException.retryAfter(error).orElseThrow(() -> error);
        // Clients that were refused together do not come back together.
        double jitter = new SplittableRandom(System.nanoTime()).nextDouble();
        Duration pause = told.plusNanos((long) (told.toNanos() * jitter / 2));
        waited = waited.plus(pause);
        boolean overdue = waited.compareTo(options.requestTimeout()) > 0;
        if (closed.get() || (overdue && policy.attempts() == 1)) {
          throw error;
        }
        if (overdue) {
          LOG.warn("a request is still waiting: {}", error.getMessage());
          waited = Duration.ZERO;
        }
        pause(pause, error);
      }
    }
  }

  /** How often the calling thread has attempted a request again. */
  static long retriesOfThisThread() {
    return RETRIES.get();
  }

  /**
   * An interrupted caller, such as a cancelled task, cancels the calls instead of awaiting them.
   */
  @Override
  public void close() {
    closed.set(true);
    silence.close();
    boolean interrupted = Thread.interrupted();
    if (interrupted) {
      channel.shutdownNow();
    }
    try {
      disconnect();
    } catch (InterruptedException e) {
      interrupted = true;
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
      allocator.close();
    }
  }

  private void disconnect() throws InterruptedException {
    try {
      channel.shutdown().awaitTermination(ConnectionThreads.LONGEST_WAIT.toMillis(), MILLISECONDS);
    } finally {
      channel.shutdownNow();
      try {
        threads.stop();
      } finally {
        // Last, since it closes an allocator in which a callback may still hold an acknowledgement.
        client.close();
      }
    }
  }

  private void requireOpen() {
    if (closed.get()) {
      throw new VicinalException(
          ErrorCode.UNAVAILABLE, "the connection to " + options.uri() + " was closed");
    }
  }

  private static void pause(Duration pause, VicinalException error) {
    long end = System.nanoTime() + pause.toNanos();
    for (long left = pause.toNanos(); left > 0; left = end - System.nanoTime()) {
      LockSupport.parkNanos(left);
      if (Thread.currentThread().isInterrupted()) {
        throw error;
      }
    }
  }
}
