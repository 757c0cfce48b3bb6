package io.vicinal.server.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.backup.BackupDetails;
import io.vicinal.server.cli.connection.NodeTarget;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Applies {@link Retention} to backups, and spares those of other clusters and the last sound one.
 */
final class BackupPruning {
  @Mixin private final Retention retention = new Retention();

  @Option(
      names = "--unverified",
      description = "Prune without first verifying the newest of the backups that are kept.")
  private boolean unverified;

  /**
   * A backup that may go.
   *
   * @param name as its listing has it
   * @param path of its route
   * @param isEmpty whether it has no collections, and so replaces no backup that has some
   */
  record Candidate(String name, String path, Retention.Copy copy, boolean isEmpty) {}

  Retention retention() {
    return retention;
  }

  /**
   * Deletes the excess, after one backup that stays has proved sound.
   *
   * @param all the oldest first
   * @param verified the names of those that this command has verified already
   */
  void prune(
      NodeTarget target,
      StoreOption store,
      List<Candidate> all,
      BackupDetails details,
      Set<String> verified) {
    List<Candidate> own = new ArrayList<>(all);
    own.removeIf(each -> !retention.covers(each.copy()));
    List<String> foreign =
        own.stream().map(Candidate::name).filter(details.foreign()::contains).toList();
    if (own.removeIf(each -> foreign.contains(each.name()))) {
      target.warn(
          "kept "
              + foreign
              + ", which another cluster made. If this cluster replaces it and has its records,"
              + " 'vicinal backup claim directory' lets it prune them");
    }
    List<Candidate> sound = new ArrayList<>(own);
    sound.removeIf(each -> details.damaged().contains(each.name()));
    for (List<Candidate> excess = excess(own, sound);
        !excess.isEmpty();
        excess = excess(own, sound)) {
      Candidate last = lastResort(sound);
      if (unverified || verified.contains(last.name()) || isSound(target, store, last)) {
        delete(target, store, excess, last);
        return;
      }
      sound.remove(last);
    }
  }

  private List<Candidate> excess(List<Candidate> own, List<Candidate> sound) {
    List<String> names = retention.excess(copies(own), copies(sound), Instant.now());
    return own.stream().filter(each -> names.contains(each.copy().name())).toList();
  }

  static List<Retention.Copy> copies(List<Candidate> candidates) {
    return candidates.stream().map(Candidate::copy).toList();
  }

  /** The newest one that is not empty, or else the newest. */
  private static Candidate lastResort(List<Candidate> sound) {
    return sound.stream()
        .reduce((older, newer) -> newer.isEmpty() && !older.isEmpty() ? older : newer)
        .orElseThrow();
  }

  private static boolean isSound(NodeTarget target, StoreOption store, Candidate backup) {
    try {
      store.post(target, backup.path() + "/verify", Map.of(), JsonNode.class);
      return true;
    } catch (VicinalException e) {
      if (e.code() != ErrorCode.DAMAGED_FILE) {
        throw e;
      }
      target.warn(backup.name() + " is damaged, and does not count: " + e.getMessage());
      return false;
    }
  }

  private static void delete(
      NodeTarget target, StoreOption store, List<Candidate> excess, Candidate spared) {
    for (Candidate each : excess) {
      if (each.equals(spared)) {
        target.warn("kept " + each.name() + ", the last sound backup that has collections");
      } else {
        store.delete(target, each.path(), each.name());
      }
    }
  }
}
