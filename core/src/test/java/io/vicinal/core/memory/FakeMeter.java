package io.vicinal.core.memory;

import io.vicinal.api.internal.request.RequestMeter;

/** Records the peak memory of a request whose client may leave. For one thread. */
public final class FakeMeter implements RequestMeter {
  private boolean isGone;
  private boolean isWarmUp;
  private long taken;
  private long peak;

  public static FakeMeter ofWarmUp() {
    FakeMeter meter = new FakeMeter();
    meter.isWarmUp = true;
    return meter;
  }

  @Override
  public boolean isWarmUp() {
    return isWarmUp;
  }

  public void leave() {
    isGone = true;
  }

  public long peak() {
    return peak;
  }

  @Override
  public void requireWanted() {
    if (isGone) {
      throw new IllegalStateException("gone");
    }
  }

  @Override
  public void take(long bytes) {
    taken += bytes;
    peak = Math.max(peak, taken);
  }

  @Override
  public void giveBack(long bytes) {
    taken -= bytes;
  }

  @Override
  public long taken() {
    return taken;
  }

  @Override
  public RequestMeter part() {
    return this;
  }
}
