package io.vicinal.api.internal;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Waits between two polls of something that cannot announce its change. */
public final class Pause {
  private Pause() {}

  /**
   * Waits for so many milliseconds.
   *
   * @throws VicinalException {@link ErrorCode#UNAVAILABLE} with the message, if interrupted
   */
  public static void of(long millis, String ifInterrupted) {
    try {
      // Nothing ends this wait but the time itself.
      boolean unused = new CountDownLatch(1).await(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new VicinalException(ErrorCode.UNAVAILABLE, ifInterrupted, e);
    }
  }
}
