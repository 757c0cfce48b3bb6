package io.vicinal.gpu;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.vicinal.core.device.Device;
import io.vicinal.core.device.DeviceException;
import io.vicinal.core.device.DeviceSpeed;
import io.vicinal.core.device.Workspace;
import java.lang.foreign.Arena;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Shares one GPU among threads, each of which works on a {@link CudaStream} of its own. */
final class CudaDevice implements Device {
  private static final Logger LOG = LoggerFactory.getLogger(CudaDevice.class);

  private final Card card;
  private final Selection selection;
  private final Pool<CudaStream> streams;

  private CudaDevice(Card card, Selection selection, Pool<CudaStream> streams) {
    this.card = card;
    this.selection = selection;
    this.streams = streams;
  }

  static CudaDevice open(int ordinal, OptionalLong budget) {
    Driver driver = new Driver();
    Card card = Card.find(driver, ordinal);
    Cublas cublas = new Cublas();
    Nvrtc compiler = new Nvrtc();
    long context = driver.retainContext.result(card.handle());
    driver.setContext.call(context);
    long bytes = budget.orElseGet(() -> freeBytes(driver) / 2);
    int count = workspaces(bytes);
    Selection selection = Selection.load(driver, Selection.compile(compiler, card.capability()));
    LOG.info("GPU {}: {}, with a budget of {} MiB", ordinal, card.name(), bytes >> 20);
    return new CudaDevice(
        card,
        selection,
        new Pool<>(
            count,
            () ->
                CudaStream.open(
                    driver, cublas, context, Layout.DEVICE_BYTES, Layout.PINNED_BYTES)));
  }

  /** How many workspaces a budget allows. */
  static int workspaces(long budget) {
    long each = Layout.DEVICE_BYTES + Cublas.HANDLE_BYTES;
    if (budget < each) {
      throw new DeviceException(
          ("the budget of the GPU's memory, by default half of what is free, is %d MiB; raise it"
                  + " to at least %d MiB")
              .formatted(budget >> 20, Math.ceilDiv(each, 1 << 20)));
    }
    return Math.clamp(budget / each, 1, Integer.MAX_VALUE);
  }

  private static long freeBytes(Driver driver) {
    try (Arena arena = Arena.ofConfined()) {
      return driver.memoryInfo.result(arena.allocate(JAVA_LONG));
    }
  }

  @Override
  public String name() {
    return card.name();
  }

  @Override
  public DeviceSpeed speed() {
    return card.speed();
  }

  @Override
  public int rowRoom(int width) {
    return Layout.rowRoom(width);
  }

  @Override
  public Workspace borrow(int width) {
    return new CudaWorkspace(streams, selection, width);
  }
}
