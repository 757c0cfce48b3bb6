package io.vicinal.server.chaos;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Something that happens to a cluster.
 *
 * @param kind what
 * @param nodes to whom, by their numbers; none if to all
 * @param length how long it lasts, beside what it takes to do and to undo it
 * @param patient whether it lasts at least until the others take writes again
 */
record Fault(Kind kind, List<Integer> nodes, Duration length, boolean patient) {
  private static final int LONGEST_MILLIS = 6000;

  /** What can happen. */
  enum Kind {
    /** Nodes are killed. */
    KILL,
    /** All nodes are killed at once. */
    POWER_FAILURE,
    /** Nodes stop in order. */
    STOP,
    /** One node after the other stops in order and starts again. */
    ROLLING_RESTART,
    /** The processes of nodes stand still. */
    PAUSE,
    /** Nodes are cut off from all others. */
    ISOLATION,
    /** Nodes are cut off from the others, and not from each other. */
    SPLIT,
    /** A node hears nothing of the others, who hear it. */
    DEAFNESS,
    /** The others hear nothing of a node, which hears them. */
    SILENCE,
    /** What nodes tell each other takes a while. */
    LATENCY,
    /** Connections between nodes break, again and again. */
    RESETS,
    /** Packets between nodes are lost, and TCP sends them again. */
    LOSS,
    /** The disks of nodes are full. */
    DISK_FULL,
    /** All disks are full at once, as happens to replicas of the same records, during elections. */
    ALL_DISKS_FULL,
    /** A collection with storage memory takes all the memory for records, on all its nodes. */
    MEMORY_FULL,
    /** The disks of nodes take long to sync. */
    SLOW_FSYNC,
    /** The time of day jumps ahead or back on nodes, and returns in the end. */
    CLOCK_JUMP,
    /** A bit changes in a file of a shard on a node, which has to repair that. */
    FLIPPED_BIT,
    /** A file of a segment is deleted under a node, which has to repair that. */
    DELETED_FILE,
    /**
     * A node is killed, loses its directory, and never returns. This happens once, to one of five.
     */
    LOST_NODE,
    /** All nodes get a new encryption key. A trial with this fault has encrypted nodes. */
    KEY_ROTATION,
    /** Columns are added, renamed, widened and dropped. */
    SCHEMA_CHANGE,
    /** The {@link TrialStore} cannot be reached by any node. */
    STORE_OUTAGE,
    /** An object of the {@link TrialStore} is deleted, or a bit changes in it. */
    DAMAGED_OBJECT,
    /** Two nodes cannot reach each other, and both reach all others. */
    BROKEN_LINK,
    /** A firewall drops what comes to the Raft port of a node. */
    CLOSED_INBOUND,
    /** A firewall drops what a node sends to the Raft ports of the others. */
    CLOSED_OUTBOUND,
    /** Every change to a file of a node hangs, as in a frozen file system. */
    FROZEN_DISK,
    /** The {@link Volume} of a node fills up, and the node is killed and has to start on it. */
    FULL_DISK_RESTART,
    /** The directories of all nodes are put back to copies of different ages. */
    RESTORED_VOLUMES;

    /** Whether it takes {@link Hosting#HOSTS}. */
    boolean isOfHosts() {
      return EnumSet.range(BROKEN_LINK, RESTORED_VOLUMES).contains(this);
    }

    /** Whether it takes a {@link Machine}. */
    boolean isOfMachine() {
      return EnumSet.of(DISK_FULL, ALL_DISKS_FULL, SLOW_FSYNC, CLOCK_JUMP, FROZEN_DISK)
          .contains(this);
    }

    /** Whether it takes a {@link ProcessMember}. */
    boolean isOfProcess() {
      return isOfMachine()
          || isDamage()
          || isOfStore()
          || EnumSet.of(KILL, POWER_FAILURE, PAUSE, MEMORY_FULL).contains(this)
          || EnumSet.of(LOST_NODE, KEY_ROTATION, SCHEMA_CHANGE).contains(this);
    }

    /** Whether it takes a store. A trial with such a fault has shared collections. */
    boolean isOfStore() {
      return this == STORE_OUTAGE || this == DAMAGED_OBJECT;
    }

    boolean isDamage() {
      return this == FLIPPED_BIT || this == DELETED_FILE;
    }

    /** Its name on the command line. */
    String option() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Those of a list with commas, where "all" stands for the possible ones without a store. */
    static List<Kind> parse(String options, List<Kind> possible) {
      return Stream.of(options.split(",", -1))
          .flatMap(option ->
              option.equals("all")
                  ? possible.stream().filter(kind -> !kind.isOfStore())
                  : Stream.of(named(option, possible)))
          .toList();
    }

    private static Kind named(String option, List<Kind> possible) {
      List<String> known = possible.stream().map(Kind::option).toList();
      if (!known.contains(option)) {
        throw new IllegalArgumentException(
            "no fault '"
                + option
                + "' in this trial; expected some of "
                + String.join(",", known)
                + (possible.size() < values().length ? "; hosts with five nodes has all" : ""));
      }
      return possible.get(known.indexOf(option));
    }
  }

  /**
   * The faults of a trial: each kind once, in any order, then each once more, and so on.
   *
   * <p>A node is lost halfway. It still counts for the metadata's majority, so later faults hit one
   * node fewer. No key is rotated then, since a rotation waits until an operator removes that node.
   */
  static final class Schedule {
    private final Random random;
    private final int nodes;
    private final List<Kind> kinds;
    private final List<Kind> next = new ArrayList<>();
    private final List<Integer> living;
    private long untilLoss;

    Schedule(Random random, TrialPlan plan) {
      this.random = random;
      this.nodes = plan.nodes();
      this.kinds = new ArrayList<>(plan.kinds());
      this.living = new ArrayList<>(IntStream.range(0, nodes).boxed().toList());
      this.untilLoss = kinds.removeIf(Kind.LOST_NODE::equals) ? plan.faults() / 2 : -1;
    }

    Fault next() {
      Kind kind = untilLoss-- == 0 ? Kind.LOST_NODE : nextKind();
      List<Integer> all = new ArrayList<>(living);
      Collections.shuffle(all, random);
      int spare = living.size() - (nodes / 2 + 1);
      int minority = 1 + random.nextInt(spare);
      int hit =
          switch (kind) {
            case KILL, STOP, PAUSE, ISOLATION, DISK_FULL, SLOW_FSYNC, CLOCK_JUMP -> minority;
            case SPLIT -> spare;
            case DEAFNESS, SILENCE, FLIPPED_BIT, DELETED_FILE, LOST_NODE -> 1;
            case CLOSED_INBOUND, CLOSED_OUTBOUND, FROZEN_DISK, FULL_DISK_RESTART -> 1;
            case BROKEN_LINK -> 2;
            case POWER_FAILURE, ROLLING_RESTART, ALL_DISKS_FULL, RESTORED_VOLUMES -> living.size();
            case LATENCY, RESETS, LOSS, MEMORY_FULL, KEY_ROTATION, SCHEMA_CHANGE -> 0;
            case STORE_OUTAGE, DAMAGED_OBJECT -> 0;
          };
      if (kind == Kind.LOST_NODE) {
        living.remove(/* element */ all.get(0));
        kinds.removeIf(Kind.KEY_ROTATION::equals);
        next.removeIf(Kind.KEY_ROTATION::equals);
      }
      Duration length = Duration.ofMillis(random.nextInt(LONGEST_MILLIS));
      return new Fault(kind, List.copyOf(all.subList(0, hit)), length, random.nextBoolean());
    }

    private Kind nextKind() {
      if (next.isEmpty()) {
        next.addAll(kinds);
        Collections.shuffle(next, random);
      }
      return next.remove(next.size() - 1);
    }

    /** With which a trial ends. */
    Fault last() {
      return new Fault(Kind.POWER_FAILURE, List.copyOf(living), Duration.ZERO, false);
    }
  }

  boolean isOfOneNodeOrLink() {
    return nodes.size() == 1 || kind == Kind.BROKEN_LINK;
  }

  /** Those of some nodes that it does not happen to. */
  List<Integer> others(List<Integer> all) {
    return all.stream().filter(node -> !nodes.contains(node)).toList();
  }

  /** For people. */
  @Override
  public String toString() {
    return kind
        + (nodes.isEmpty() ? "" : " of " + nodes.stream().map(Network::name).toList())
        + " for "
        + length.toMillis()
        + " ms"
        + (patient ? " and until others write" : "");
  }
}
