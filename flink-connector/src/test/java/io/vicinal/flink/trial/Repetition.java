package io.vicinal.flink.trial;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A step that a thread of its own takes again and again, until it fails or is stopped. */
final class Repetition {
  private final CompletableFuture<Void> loop;
  private volatile boolean stopped;

  private Repetition(Runnable step, Duration pause) {
    loop = CompletableFuture.runAsync(() -> repeat(step, pause), task -> new Thread(task).start());
  }

  static Repetition start(Runnable step, Duration pause) {
    return new Repetition(step, pause);
  }

  /** Throws what a step has thrown, if one has. */
  void check() {
    loop.getNow(null);
  }

  /** Waits for the step that is being taken, and throws what a step has thrown. */
  void stop() {
    stopped = true;
    loop.orTimeout(Waiting.LONGEST.toSeconds(), TimeUnit.SECONDS).join();
  }

  private void repeat(Runnable step, Duration pause) {
    while (!stopped) {
      step.run();
      LockSupport.parkNanos(pause.toNanos());
    }
  }
}
