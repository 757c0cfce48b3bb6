package io.vicinal.api.internal.request;

/** The meter of each thread. */
final class BoundMeter {
  private static final ThreadLocal<RequestMeter> BOUND = new ThreadLocal<>();

  private BoundMeter() {}

  static RequestMeter get() {
    RequestMeter bound = BOUND.get();
    return bound == null ? RequestMeter.none() : bound;
  }

  /** Without a request a thread refers to no class of ours, which lets a job's loader go. */
  static void set(RequestMeter meter) {
    BOUND.set(meter instanceof Unmetered ? null : meter);
  }
}
