package io.vicinal.api.internal.schema;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.Expiry;
import java.util.List;
import java.util.Optional;

/** Words the warning that a restore brings back an expiry, which deletes records at once. */
public final class RestoredExpiry {
  /** The warning must fit a header of HTTP. */
  private static final int MOST_NAMES = 10;

  private RestoredExpiry() {}

  /** The warning for the collections that a restore makes; empty if none has an expiry. */
  public static Optional<String> warning(List<CollectionSpec> restored) {
    List<String> names =
        restored.stream()
            .filter(spec -> spec.schema().layout().properties().containsKey(Expiry.COLUMN))
            .map(CollectionSpec::name)
            .toList();
    if (names.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        ("The restore brings back the expiry of '%s'%s, so the records that have expired since are"
                + " deleted at once. The snapshot or backup still has them. To keep them, restore"
                + " it without its expiry: --without-expiry on the command line, or the option"
                + " 'expiry' set to false")
            .formatted(
                String.join("', '", names.subList(0, Math.min(MOST_NAMES, names.size()))),
                names.size() > MOST_NAMES ? " and others" : ""));
  }
}
