package io.vicinal.api.internal.address;

import io.vicinal.api.DroppedCollection;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Writes and reads the name under which the catalog retains a dropped collection, as in {@code
 * books~dropped~17~1798329600~1798416000}. Like a staged name, it says all that a node must know.
 */
public final class DroppedName {
  private static final String DROPPED = "dropped";
  private static final String REPLACED = "replaced";
  private static final Pattern FORM =
      Pattern.compile("([^~]+)~(dropped|replaced)~([0-9]{1,18})~([0-9]{1,12})~([0-9]{1,12})");

  private DroppedName() {}

  /** The name in the catalog. */
  public static String of(DroppedCollection dropped) {
    return String.join(
        "~",
        dropped.name(),
        dropped.replaced() ? REPLACED : DROPPED,
        Long.toString(dropped.id()),
        Long.toString(dropped.droppedAt().getEpochSecond()),
        Long.toString(dropped.expiresAt().getEpochSecond()));
  }

  /** The inverse of {@link #of}; empty for any other name. */
  public static Optional<DroppedCollection> parse(String name) {
    if (name.indexOf('~') < 0) {
      return Optional.empty();
    }
    Matcher parts = FORM.matcher(name);
    return parts.matches()
        ? Optional.of(
            new DroppedCollection(
                parts.group(1),
                Long.parseLong(parts.group(3)),
                parts.group(2).equals(REPLACED),
                Instant.ofEpochSecond(Long.parseLong(parts.group(4))),
                Instant.ofEpochSecond(Long.parseLong(parts.group(5)))))
        : Optional.empty();
  }

  /** Whether the name is that of a dropped collection. */
  public static boolean is(String name) {
    return parse(name).isPresent();
  }
}
