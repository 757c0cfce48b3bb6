package io.vicinal.cluster.search.remote;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.admission.Admission;
import io.vicinal.cluster.admission.Remedy;
import io.vicinal.cluster.admission.RequestAccount;
import io.vicinal.core.engine.BatchScan;
import io.vicinal.core.memory.MemoryBudget;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.arrow.vector.VectorSchemaRoot;

/**
 * The scans that other nodes read here, batch by batch. Each is charged to the memory for requests
 * while it is open; a batch is charged to the request that asks for it. Thread safe.
 */
final class OpenScans {
  /** Without a read or a renewal for so long, the node that reads counts as gone. */
  static final long TIMEOUT_NANOS = Duration.ofMinutes(10).toNanos();

  /** What a scan is charged beside its filter: its view, its columns and a chunk's row set. */
  private static final long SCAN_BYTES = 32 << 10;

  private final Map<String, Open> scans = new ConcurrentHashMap<>();
  private final AtomicLong heldBytes = new AtomicLong();
  private final Admission admission;
  private final LongSupplier clock;

  /** With a monotonic clock, in nanoseconds. */
  OpenScans(Admission admission, LongSupplier clock) {
    this.admission = admission;
    this.clock = clock;
  }

  /** A scan, whose monitor its callers hold. */
  private static final class Open {
    private final BatchScan scan;
    private final RequestAccount account;
    private final long bytes;
    private long asked;
    private boolean closed;

    Open(BatchScan scan, RequestAccount account, long now) {
      this.scan = scan;
      this.account = account;
      this.bytes = account.used();
      this.asked = now;
    }

    synchronized void renew(long now) {
      asked = now;
    }

    synchronized boolean isAbandoned(long now) {
      return now - asked > TIMEOUT_NANOS;
    }

    synchronized void close() {
      closed = true;
      try (account) {
        scan.close();
      }
    }
  }

  /**
   * Opens a scan; the answer has its first batch.
   *
   * @throws VicinalException {@link ErrorCode#OVERLOADED} if there is no memory for it
   */
  ShardMessage begin(Supplier<BatchScan> opening) {
    requireRoom();
    String name = UUID.randomUUID().toString();
    RequestAccount account = admission.open();
    try {
      account.advise(Remedy.SCAN);
      account.meter().take(SCAN_BYTES);
      Open open = new Open(account.meter().call(opening), account, clock.getAsLong());
      account.trim();
      heldBytes.addAndGet(open.bytes);
      scans.put(name, open);
    } catch (RuntimeException | Error e) {
      account.close();
      throw e;
    }
    return next(name);
  }

  /** Scans whose readers are gone stay for minutes, and must not keep all other requests out. */
  private void requireRoom() {
    long held = heldBytes.get();
    if (held >= admission.largeBytes() / 2) {
      throw new VicinalException(
          ErrorCode.OVERLOADED,
          ("not enough memory for another scan: the %d that other nodes have open here hold %s,"
                  + " which is their share; try again later, or run fewer scans at a time")
              .formatted(scans.size(), MemoryBudget.describe(held)));
    }
  }

  /** The next batch of a scan, which is closed after the last. */
  ShardMessage next(String name) {
    Open open = scans.get(name);
    if (open == null) {
      throw notOpen(name);
    }
    try {
      synchronized (open) {
        open.renew(clock.getAsLong());
        if (open.scan.loadNext()) {
          return takeBatch(open.scan.root(), name);
        }
        if (open.closed) {
          // By somebody else, meanwhile: the reader must not take that for the last batch.
          throw notOpen(name);
        }
      }
      end(name);
      return ShardMessage.of(new ShardResponse.Rows(0, null), ShardMessage.NOTHING);
    } catch (RuntimeException | Error e) {
      end(name);
      throw e;
    }
  }

  /** A scan holds no batch while it waits for its reader. */
  private static ShardMessage takeBatch(VectorSchemaRoot batch, String scan) {
    ShardMessage answer =
        ShardMessage.of(
            new ShardResponse.Rows(batch.getRowCount(), scan), RowMessages.encodeCharged(batch));
    batch.clear();
    return answer;
  }

  private static VicinalException notOpen(String name) {
    return new VicinalException(
        ErrorCode.UNAVAILABLE,
        "scan " + name + " is not open any more: nobody read it for so long, or it ended");
  }

  /** Keeps a scan open as if it had been read now; says whether it is open. */
  boolean renew(String name) {
    Open open = scans.get(name);
    if (open != null) {
      open.renew(clock.getAsLong());
    }
    return open != null;
  }

  /** Closes a scan, if it is open. */
  void end(String name) {
    Open open = scans.remove(name);
    if (open != null) {
      heldBytes.addAndGet(-open.bytes);
      open.close();
    }
  }

  /** Closes the scans that nobody has read in a while. */
  void endAbandoned() {
    long now = clock.getAsLong();
    scans.forEach((name, open) -> {
      if (open.isAbandoned(now)) {
        end(name);
      }
    });
  }

  /** Closes all. */
  void endAll() {
    scans.keySet().forEach(this::end);
  }
}
