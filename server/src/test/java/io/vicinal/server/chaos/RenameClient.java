package io.vicinal.server.chaos;

import io.vicinal.api.ErrorCategory;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.collection.AliasJson;
import io.vicinal.server.chaos.NameHistory.Target;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Renames two collections and switches an alias between them, through the {@link Balancer}.
 *
 * <p>The first collection moves from {@code r1} to {@code r2}, the second from {@code r0} to the
 * freed {@code r1}, and so on. So a rename of unknown outcome can be repeated, and if it arrives
 * late, it fails or makes the step that is due anyway. A late switch of an alias could undo a later
 * one, so a new alias is used after an unknown outcome.
 *
 * <p>One thread calls it, and any may ask for {@link #names}.
 */
final class RenameClient {
  private final Balancer balancer;
  private final NameHistory history;

  /** The names whose rename has had an unknown outcome. */
  private final Set<String> doubtful = new HashSet<>();

  private volatile Map<String, Target> names =
      Map.of(name(1), Target.FIRST, name(0), Target.SECOND);
  private int renames;
  private int switches;
  private int aliases;
  private boolean isSwitchDue;

  /** The earliest time at which the rename that is due can have taken effect. */
  private long earliest = System.nanoTime();

  RenameClient(Balancer balancer, NameHistory history) {
    this.balancer = balancer;
    this.history = history;
    history.changed(names, earliest, earliest);
  }

  private static String name(int number) {
    return "r" + number;
  }

  /** Whether a collection is one of the two. */
  static boolean renames(String collection) {
    return collection.matches("r\\d+");
  }

  /** The names and the alias, as last acknowledged. */
  Map<String, Target> names() {
    return names;
  }

  void call() {
    if (isSwitchDue) {
      switchAlias();
    } else {
      rename();
    }
  }

  /** The number in the name that is renamed next. */
  private int due() {
    return renames / 2 + (renames % 2 == 0 ? 1 : 0);
  }

  private Map<String, Target> afterRename() {
    Map<String, Target> next = new HashMap<>(names);
    next.put(name(due() + 1), Objects.requireNonNull(next.remove(name(due()))));
    return next;
  }

  private void rename() {
    String from = name(due());
    if (!doubtful.contains(from)) {
      earliest = System.nanoTime();
    }
    try {
      balancer.post("/v1/collections/" + from + "/rename", Map.of("name", name(due() + 1)));
    } catch (VicinalException e) {
      if (e.category() == ErrorCategory.UNKNOWN_OUTCOME) {
        doubtful.add(from);
      }
      if (Clients.isOfFault(e)) {
        return;
      }
      boolean isDone =
          e.code() == ErrorCode.UNKNOWN_COLLECTION || e.code() == ErrorCode.COLLECTION_EXISTS;
      if (!isDone || !doubtful.contains(from)) {
        throw e;
      }
    }
    names = afterRename();
    history.changed(names, earliest, System.nanoTime());
    renames++;
    // No late rename can succeed while the two names are adjacent.
    isSwitchDue = renames % 2 == 0;
  }

  private void switchAlias() {
    isSwitchDue = false;
    String alias = "alias" + aliases;
    String collection = name(renames / 2 + switches % 2);
    Map<String, Target> next = new HashMap<>(names);
    long began = System.nanoTime();
    try {
      balancer.post("/v1/aliases", new AliasJson(alias, collection));
      next.put(alias, Objects.requireNonNull(names.get(collection)));
      history.changed(next, began, System.nanoTime());
      switches++;
    } catch (VicinalException e) {
      if (e.category() == ErrorCategory.UNKNOWN_OUTCOME) {
        history.abandon(alias, began);
        next.remove(alias);
        aliases++;
      } else if (e.category() != ErrorCategory.UNAVAILABLE) {
        throw e;
      }
    }
    names = next;
  }

  /** Completes the history after the last call, with the renames that may have taken effect. */
  String finish() {
    String done = renames + " renames, " + switches + " switches of aliases";
    while (doubtful.contains(name(due()))) {
      names = afterRename();
      history.changed(names, earliest, NameHistory.NEVER);
      renames++;
    }
    return done;
  }

  /** Whether both collections have been renamed, and an alias has been set. */
  boolean hasAlias() {
    return !names.keySet().stream().allMatch(RenameClient::renames);
  }
}
