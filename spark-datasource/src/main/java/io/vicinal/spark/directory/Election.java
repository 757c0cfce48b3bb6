package io.vicinal.spark.directory;

import io.vicinal.core.directory.VersionId;
import io.vicinal.spark.hadoop.SharedFiles;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decides which job gets a version number, by empty files and listings alone. There is no lock and
 * no timeout, so a job may die or pause at any step. This is obstruction-free consensus by racing:
 * each job backs the leading claim in the next round, until that is two rounds ahead of all rivals.
 *
 * <p>Why all jobs name the same winner:
 *
 * <ol>
 *   <li>A wins in round r if a listing that began after the claim (r, A) shows no rival in r − 1.
 *   <li>So any rival's claim (r − 1, B) is younger than (r, A).
 *   <li>Whoever holds it lists before the next claim, sees (r, A), and backs A from then on.
 * </ol>
 *
 * @param job the one that takes part
 */
record Election(SharedFiles files, long version, UUID job) {
  /** A name ends with its writer, so that no two jobs write the same file. */
  private static final Pattern CLAIM =
      Pattern.compile("claim-(\\d{1,18})-(\\d{1,9})-(" + VersionId.JOB + ")-by-" + VersionId.JOB);

  private static final Comparator<Claim> LEAD =
      Comparator.comparingInt(Claim::round).thenComparing(claim -> claim.candidate().toString());

  private record Claim(String file, long version, int round, UUID candidate) {}

  /** Makes the job a candidate. */
  void stand() {
    claim(1, job);
  }

  /**
   * The winner, if there is a candidate. It means nothing if the version is published by then:
   * claims may be gone.
   */
  Optional<UUID> decide() {
    return claims(claim -> claim.version() == version).stream().max(LEAD).map(this::race);
  }

  private UUID race(Claim first) {
    Claim held = first;
    while (true) {
      List<Claim> claims = claims(claim -> claim.version() == version);
      Claim leader = claims.stream().max(LEAD).orElse(held);
      if (LEAD.compare(leader, held) > 0) {
        held = leader;
      } else if (hasWon(held, claims)) {
        return held.candidate();
      } else {
        held = claim(held.round() + 1, held.candidate());
      }
    }
  }

  private static boolean hasWon(Claim held, List<Claim> claims) {
    return held.round() > 1
        && claims.stream()
            .filter(claim -> claim.round() >= held.round() - 1)
            .allMatch(claim -> claim.candidate().equals(held.candidate()));
  }

  /** Deletes the claims for candidates that can never be published. Before all else. */
  void disqualify(Predicate<UUID> isGone) {
    delete(claim -> claim.version() == version && isGone.test(claim.candidate()));
  }

  /** Deletes the claims on this version and earlier ones. Only once it is published. */
  void clear() {
    delete(claim -> claim.version() <= version);
  }

  private Claim claim(int round, UUID candidate) {
    String file = "claim-" + version + "-" + round + "-" + candidate + "-by-" + job;
    files.write(file, ByteBuffer.allocate(0));
    return new Claim(file, version, round, candidate);
  }

  private void delete(Predicate<Claim> which) {
    claims(which).forEach(claim -> files.delete(claim.file()));
  }

  private List<Claim> claims(Predicate<Claim> which) {
    return files.list(".").stream()
        .map(CLAIM::matcher)
        .filter(Matcher::matches)
        .map(name ->
            new Claim(
                name.group(),
                Long.parseLong(name.group(1)),
                Integer.parseInt(name.group(2)),
                UUID.fromString(name.group(3))))
        .filter(which)
        .toList();
  }
}
