package io.vicinal.server.cli.backup;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.json.Durations;
import io.vicinal.server.cli.connection.NodeTarget;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Which copies of a collection are too many, or too old. */
final class Retention {
  private static final int MOST_NAMED = 10;

  @Option(
      names = "--keep-last",
      paramLabel = "N",
      description = "Keep the newest N snapshots or backups.")
  private @Nullable Integer kept;

  @Option(
      names = "--keep-within",
      paramLabel = "DURATION",
      description =
          "Keep the snapshots or backups that are younger than this duration, as in P30D, in"
              + " addition to those that --keep-last keeps. The newest is always kept.")
  private @Nullable String within;

  @Option(
      names = "--prefix",
      paramLabel = "TEXT",
      defaultValue = "",
      description = "Prune only names with this prefix. Default: all.")
  @SuppressWarnings("NullAway.Init") // Set by picocli before the command runs.
  private String prefix;

  /**
   * A copy that may go.
   *
   * @param name of the snapshot
   * @param createdAt when it was made
   */
  record Copy(String name, Instant createdAt) {}

  /**
   * The names of those to delete.
   *
   * @param copies the oldest first
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} when nothing says which stay
   */
  List<String> excess(List<Copy> copies, Instant now) {
    return excess(copies, counted(copies), now);
  }

  /**
   * The names of the copies to delete, if only the sound copies count toward {@code --keep-last}.
   * Another copy is deleted once it is older than all copies that this flag keeps.
   */
  List<String> excess(List<Copy> copies, List<Copy> sound, Instant now) {
    int newest = newest();
    Optional<Instant> since =
        Optional.ofNullable(within)
            .map(text -> Durations.parse("--keep-within", text))
            .map(now::minus);
    List<Copy> counted = counted(copies);
    int oldestKept = sound.size() < newest ? 0 : counted.indexOf(sound.get(sound.size() - newest));
    return counted.subList(0, oldestKept).stream()
        .filter(copy -> since.isEmpty() || copy.createdAt().isBefore(since.get()))
        .map(Copy::name)
        .toList();
  }

  /**
   * Checks the options, and warns if no copy counts. That is no failure, since a schedule may prune
   * before its first backup.
   *
   * @param what names the copies, as in "cluster backups"
   * @param whyNone ends the warning if there are no copies at all
   */
  void check(NodeTarget target, List<Copy> copies, String what, String whyNone) {
    List<String> unused = target.usage(() -> excess(copies, Instant.now()));
    if (copies.isEmpty()) {
      target.warn("nothing to prune: found no " + what + whyNone);
    } else if (counted(copies).isEmpty()) {
      List<Copy> newest = copies.subList(Math.max(0, copies.size() - MOST_NAMED), copies.size());
      target.warn(
          "nothing to prune: --prefix '%s' matches none of the %s; the newest are %s"
              .formatted(prefix, what, newest.stream().map(Copy::name).toList()));
    }
  }

  private List<Copy> counted(List<Copy> copies) {
    return copies.stream().filter(this::covers).toList();
  }

  /** Whether it applies to a copy. It never does to one that an export is reading. */
  boolean covers(Copy copy) {
    return copy.name().startsWith(prefix) && !copy.name().startsWith(NodeTarget.EXPORT_PREFIX);
  }

  /** Whether some are to be deleted; throws as {@link #excess} would. */
  boolean isGiven() {
    return (kept != null || within != null) && excess(List.of(), Instant.EPOCH).isEmpty();
  }

  String prefix() {
    return prefix;
  }

  private int newest() {
    Integer chosen = kept;
    if (chosen == null && within == null) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT, "expected --keep-last or --keep-within: which ones stay?");
    }
    if (chosen != null && chosen < 1) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT, "--keep-last is " + chosen + "; expected 1 or more");
    }
    // When no new ones were made for as long, the last good one is not to go.
    return chosen == null ? 1 : chosen;
  }
}
