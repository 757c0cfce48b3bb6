package io.vicinal.api.internal.error;

import io.vicinal.api.VicinalException;

/** Runs steps because something has failed. Their own failure must not hide that one. */
public final class AfterFailure {
  private AfterFailure() {}

  /** Closes a part or takes back a change; any exception of that is suppressed in the failure. */
  public static void cleanUp(Throwable failure, AutoCloseable step) {
    try {
      step.close();
    } catch (Exception e) {
      failure.addSuppressed(e);
    }
  }

  /** As {@link #cleanUp}, but suppresses only a {@link VicinalException}, and throws any other. */
  public static void attempt(Throwable failure, Runnable step) {
    try {
      step.run();
    } catch (VicinalException e) {
      failure.addSuppressed(e);
    }
  }
}
