package io.vicinal.server.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.cluster.ScrubResponse;
import io.vicinal.server.chaos.FileDamage.Target;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Damages files, one at a time, and follows each damage until it is off the disk. It must be that
 *
 * <ol>
 *   <li>the node has logged it when the first scrub pass ends that began after it, unless the node
 *       deletes the file without ever reading the damage;
 *   <li>no request that begins after that fails because of it;
 *   <li>the replica is repaired without a command;
 *   <li>no other replica is ever repaired, as it would be if damage had been copied.
 * </ol>
 *
 * <p>For one thread, but for {@link #excuses}.
 */
final class DamageLedger {
  /** The snapshots of a trial give a shard hundreds of files, which are copied one by one. */
  private static final Duration PATIENCE = Duration.ofMinutes(10);

  private static final String REPAIRED = "was damaged, and was replaced by a copy";
  private static final String GAVE_UP = "gave up the writes";
  private static final Duration POLL = Duration.ofMillis(250);
  private static final List<Target> FLIPPED =
      List.of(Target.SEGMENT, Target.SEGMENT, Target.MANIFEST, Target.SNAPSHOT, Target.LOG);

  private final Set<Path> metadataLogs = new HashSet<>();
  private final List<Entry> entries = new ArrayList<>();
  private final AtomicInteger failedRequests = new AtomicInteger();
  private final Set<ProcessMember> restored = new HashSet<>();
  private volatile @Nullable Path lastFile;

  /** When the damage to that file was seen to be known, as of {@link System#nanoTime}. */
  private volatile long noticedAt = Long.MAX_VALUE;

  private enum Outcome {
    FOUND_BY_SCRUB,
    /** By a request, a merge or a move. */
    FOUND_IN_USE,
    /** Merged away, trimmed, or moved away, before anything read the damage. */
    DELETED_UNREAD,
    /** The same, but later: the scrub skips what only waits for its deletion. */
    DELETED_AFTER_A_PASS;

    boolean isFound() {
      return this == FOUND_BY_SCRUB || this == FOUND_IN_USE;
    }
  }

  private record Entry(
      ProcessMember node, String what, Outcome outcome, Duration noticed, Duration gone) {}

  /** For a node without collections. Its only log is the metadata's, which needs an operator. */
  void spareLogsOf(ProcessMember node) {
    FileDamage.candidates(node.data(), Target.LOG)
        .forEach(file -> metadataLogs.add(file.getParent()));
  }

  /** Allows nodes with restored volumes to replace the replicas whose histories conflict. */
  void expectConflictsOn(List<ProcessMember> nodes) {
    restored.addAll(nodes);
  }

  /** Damages a file of a node, and returns when that is put right. */
  void inflict(Fault.Kind kind, ProcessMember node, Random random) throws IOException {
    long logged = node.logLength();
    FileDamage damage =
        await("a file of " + node + " to damage")
            .atMost(PATIENCE)
            .until(() -> tryToDamage(kind, node, random), Optional::isPresent)
            .orElseThrow();
    Instant began = Instant.now();
    boolean wasMissed = awaitFoundOrGone(node, damage, began, logged);
    Duration noticed = Duration.between(began, Instant.now());
    noticedAt = System.nanoTime();
    await("the repair of " + damage.what())
        .atMost(PATIENCE)
        .pollInterval(POLL)
        .until(() -> damage.isGone() && scrub(node).damaged().isEmpty());
    Files.delete(damage.link());
    Duration gone = Duration.between(began, Instant.now());
    Outcome outcome = outcome(node.logFrom(logged), damage);
    if (wasMissed) {
      assertThat(outcome)
          .as("after a pass had missed " + damage.what())
          .isEqualTo(Outcome.DELETED_UNREAD);
      outcome = Outcome.DELETED_AFTER_A_PASS;
    }
    entries.add(new Entry(node, damage.what(), outcome, noticed, gone));
  }

  /** What became of the last damage, for people. */
  String last() {
    Entry last = entries.get(entries.size() - 1);
    return "%s: %s after %d ms, off the disk after %d ms"
        .formatted(last.what(), last.outcome(), last.noticed().toMillis(), last.gone().toMillis());
  }

  /** Empty if the node has no file of the chosen kind, or has just deleted the chosen one. */
  private Optional<FileDamage> tryToDamage(Fault.Kind kind, ProcessMember node, Random random)
      throws IOException {
    boolean isFlip = kind == Fault.Kind.FLIPPED_BIT;
    Target target = isFlip ? FLIPPED.get(random.nextInt(FLIPPED.size())) : Target.SEGMENT;
    // A newer segment may not be in a manifest yet.
    long newest = target == Target.SEGMENT ? lastPassBegan(node).toEpochMilli() : Long.MAX_VALUE;
    List<Path> files =
        FileDamage.candidates(node.data(), target).stream()
            .filter(file -> !metadataLogs.contains(file.getParent()))
            .filter(file -> file.toFile().lastModified() < newest)
            // A node writes a missing reference anew, without taking that for damage.
            .filter(file -> isFlip || !file.toString().endsWith(".ref"))
            .toList();
    if (files.isEmpty()) {
      return Optional.empty();
    }
    Path file = files.get(random.nextInt(files.size()));
    Path link = node.data().resolveSibling("damaged");
    Files.deleteIfExists(link);
    lastFile = file;
    noticedAt = Long.MAX_VALUE;
    try {
      return Optional.of(
          isFlip ? FileDamage.flipBit(file, link, random) : FileDamage.delete(file, link));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  /** Returns whether a whole pass has gone by before that. */
  private static boolean awaitFoundOrGone(
      ProcessMember node, FileDamage damage, Instant began, long logged) {
    AtomicBoolean wasMissed = new AtomicBoolean();
    await("that " + node + " finds or deletes " + damage.what())
        .atMost(PATIENCE)
        .pollInterval(POLL)
        .until(() -> {
          // First, so that the findings of that pass are logged when the log is read.
          boolean hasPassed = lastPassBegan(node).isAfter(began);
          if (damage.isGone() || outcome(node.logFrom(logged), damage).isFound()) {
            return true;
          }
          wasMissed.set(hasPassed);
          return false;
        });
    return wasMissed.get();
  }

  private static Instant lastPassBegan(ProcessMember node) throws IOException {
    return Optional.ofNullable(scrub(node).lastPass())
        .map(pass -> Instant.parse(pass.endedAt()).minusMillis(pass.millis() + 1))
        .orElse(Instant.EPOCH);
  }

  private static Outcome outcome(String log, FileDamage damage) {
    List<String> reports =
        log.lines()
            .filter(line -> line.contains(damage.name().toString()) && line.contains("damage"))
            .toList();
    if (reports.stream().anyMatch(line -> line.contains("the scrub found damage"))) {
      return Outcome.FOUND_BY_SCRUB;
    }
    return reports.isEmpty() ? Outcome.DELETED_UNREAD : Outcome.FOUND_IN_USE;
  }

  private static ScrubResponse scrub(ProcessMember node) throws IOException {
    return node.get("/v1/cluster/scrub", ScrubResponse.class);
  }

  /**
   * Whether a request may have failed so: the one that meets damage does.
   *
   * @param began as of {@link System#nanoTime}
   */
  boolean excuses(VicinalException failure, long began) {
    boolean isExcused =
        failure.code() == ErrorCode.DAMAGED_FILE
            && String.valueOf(failure.getMessage()).contains(String.valueOf(lastFile))
            && began < noticedAt;
    if (isExcused) {
      failedRequests.incrementAndGet();
    }
    return isExcused;
  }

  /** Requires that nodes repaired no more than they found; returns the figures, for people. */
  String requireNoOtherDamage(List<ProcessMember> nodes) throws IOException {
    long repairs = 0;
    for (ProcessMember node : nodes) {
      long own = linesWith(REPAIRED, node);
      long found =
          entries.stream()
              .filter(each -> each.node().equals(node) && each.outcome().isFound())
              .count();
      long conflicts = restored.contains(node) ? linesWith(GAVE_UP, node) : 0;
      assertThat(own).as("repairs of " + node).isLessThanOrEqualTo(found + conflicts);
      repairs += own;
    }
    Map<Outcome, Integer> outcomes = new EnumMap<>(Outcome.class);
    entries.forEach(each -> outcomes.merge(each.outcome(), 1, Integer::sum));
    return ("%d damages %s, each found in one scrub pass or deleted within %d ms, and off the disk"
            + " within %d ms, %d repairs, %d requests failed for damage before it was known")
        .formatted(
            entries.size(),
            outcomes,
            longestMillis(Entry::noticed),
            longestMillis(Entry::gone),
            repairs,
            failedRequests.get());
  }

  private static long linesWith(String text, ProcessMember node) throws IOException {
    return node.logFrom(0).lines().filter(line -> line.contains(text)).count();
  }

  private long longestMillis(Function<Entry, Duration> time) {
    return entries.stream().map(time).mapToLong(Duration::toMillis).max().orElse(0);
  }
}
