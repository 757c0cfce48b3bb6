package io.vicinal.api.internal.request;

import java.util.concurrent.Executor;

/** See {@link RequestMeter#none}. */
final class Unmetered implements RequestMeter {
  static final RequestMeter INSTANCE = new Unmetered();

  private Unmetered() {}

  @Override
  public void take(long bytes) {}

  @Override
  public void giveBack(long bytes) {}

  @Override
  public long taken() {
    return 0;
  }

  @Override
  public void requireWanted() {}

  @Override
  public RequestMeter part() {
    return this;
  }

  @Override
  public Executor on(Executor threads) {
    return threads;
  }
}
