package io.vicinal.protocol.snapshot;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.json.Durations;
import io.vicinal.protocol.json.Required;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot to make: {@code {"name": "monday", "keepFor": "P7D"}}.
 *
 * @param name its name in the collection
 * @param keepFor after that time it is gone, an ISO 8601 duration of days, hours, minutes and
 *     seconds; it stays until it is deleted if absent
 */
public record NewSnapshot(String name, @Nullable String keepFor) {
  /** Refuses a JSON object without name. */
  public NewSnapshot {
    name = Required.present(name, "name");
  }

  /** The JSON form for a snapshot that is kept for that time. */
  public static NewSnapshot of(String name, Optional<Duration> keepFor) {
    return new NewSnapshot(name, keepFor.map(Duration::toString).orElse(null));
  }

  /**
   * After which time it is gone.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} when it is no such duration
   */
  public Optional<Duration> duration() {
    return Optional.ofNullable(keepFor).map(text -> Durations.parse("keepFor", text));
  }
}
