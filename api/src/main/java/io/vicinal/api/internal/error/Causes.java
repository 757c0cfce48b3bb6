package io.vicinal.api.internal.error;

import java.util.Optional;

/** Looks through a failure and its causes, the outermost first. */
public final class Causes {
  private Causes() {}

  /** The first that has a type. */
  public static <T> Optional<T> find(Throwable failure, Class<T> type) {
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (type.isInstance(each)) {
        return Optional.of(type.cast(each));
      }
    }
    return Optional.empty();
  }

  /** Whether one has a type. */
  public static boolean include(Throwable failure, Class<?> type) {
    return find(failure, type).isPresent();
  }
}
