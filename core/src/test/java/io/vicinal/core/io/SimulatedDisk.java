package io.vicinal.core.io;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.io.FaultyDirectory.Operation;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;

/** What the files of one {@link FaultyDirectory} share: power, capacity, counters, faults. */
final class SimulatedDisk {
  private static final String NO_SPACE = "No space left on device";

  private final Map<Operation, String> failures = new EnumMap<>(Operation.class);
  private final Map<Operation, Runnable> actions = new EnumMap<>(Operation.class);
  private final Map<Operation, Integer> counts = new EnumMap<>(Operation.class);
  private int operations;
  private int crashAfter = Integer.MAX_VALUE;
  private long capacity = Long.MAX_VALUE;
  private long used;
  private int fullAt = -1;
  private Fault operationFault = Fault.NONE;
  private Fault readFault = Fault.NONE;
  private int reads;
  private boolean failed;

  /** What happens to the operation, or to the read, of a number. */
  private record Fault(int number, String reason) {
    static final Fault NONE = new Fault(-1, "");
  }

  synchronized void failOperation(int number, String reason) {
    operationFault = new Fault(number, reason);
  }

  synchronized void failRead(int number, String reason) {
    readFault = new Fault(number, reason);
  }

  synchronized boolean hasFailed() {
    return failed;
  }

  synchronized void requireReadable(String location) {
    if (++reads == readFault.number()) {
      throw failure("READ", location, readFault.reason());
    }
  }

  synchronized void crashAfter(int limit) {
    crashAfter = limit;
  }

  synchronized void failNext(Operation operation, String reason) {
    failures.put(operation, reason);
  }

  synchronized void capacity(long bytes) {
    capacity = bytes;
  }

  synchronized void fillAt(int number) {
    fullAt = number;
  }

  synchronized long free() {
    return Math.max(0, capacity - used);
  }

  synchronized void before(Operation operation, Runnable action) {
    actions.put(operation, action);
  }

  synchronized int operations() {
    return operations;
  }

  synchronized int operations(Operation operation) {
    return counts.getOrDefault(operation, 0);
  }

  synchronized void requirePower() {
    if (operations >= crashAfter) {
      throw new PowerFailure(operations);
    }
  }

  void perform(Operation operation, String location, Runnable effect) {
    perform(operation, location, effect, () -> {});
  }

  void perform(Operation operation, String location, Runnable effect, Runnable onFailure) {
    Runnable action;
    synchronized (this) {
      action = actions.getOrDefault(operation, () -> {});
    }
    action.run();
    synchronized (this) {
      requirePower();
      operations++;
      counts.merge(operation, 1, Integer::sum);
      String reason = failures.remove(operation);
      if (operations == operationFault.number()) {
        reason = operationFault.reason();
      }
      if (operations == fullAt && operation != Operation.WRITE) {
        capacity = used;
        reason = NO_SPACE;
      }
      if (reason != null) {
        onFailure.run();
        throw failure(operation.name(), location, reason);
      }
      effect.run();
    }
  }

  synchronized void write(String location, SimulatedFile file, byte[] bytes) {
    if (operations == fullAt) {
      capacity = used + bytes.length / 2;
    }
    int room = (int) Math.max(0, Math.min(bytes.length, capacity - used));
    file.append(Arrays.copyOf(bytes, room));
    used += room;
    if (room < bytes.length) {
      throw failure(Operation.WRITE.name(), location, NO_SPACE);
    }
  }

  synchronized void truncate(SimulatedFile file, long length) {
    // Files that were there when the disk was made are not counted, nor is what is cut off them.
    used = Math.max(0, used - (file.length() - length));
    file.truncate(length);
  }

  private VicinalException failure(String operation, String location, String reason) {
    failed = true;
    return new VicinalException(
        ErrorCode.STORAGE_FAILURE, "cannot " + operation + " " + location + ": " + reason);
  }
}
