package io.vicinal.cluster.shared;

import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Says which objects a shard needs at one position of its log. Nobody changes it afterwards. */
final class Ledger {
  final int position;
  final Set<Integer> openJobs = new TreeSet<>();
  final Set<Integer> live = new TreeSet<>();

  /** The position at which a merge replaced each segment. */
  final Map<Integer, Integer> retired = new TreeMap<>();

  final NavigableMap<Integer, Set<Integer>> snapshots = new TreeMap<>();
  final NavigableMap<Integer, Bucket.Version> versions = new TreeMap<>();

  /** The live segments have all current rows that were written up to this position. */
  int flushed;

  int released;
  int announced;

  Ledger(int position) {
    this.position = position;
  }

  /** The ledger after the next entry. */
  Ledger after(Entry entry, Set<Rule> rules) {
    Ledger next = new Ledger(position + 1);
    next.openJobs.addAll(openJobs);
    next.live.addAll(live);
    next.retired.putAll(retired);
    next.snapshots.putAll(snapshots);
    next.versions.putAll(versions);
    next.flushed = flushed;
    next.released = released;
    next.announced = announced;
    next.apply(entry, rules);
    return next;
  }

  private void apply(Entry entry, Set<Rule> rules) {
    if (entry instanceof Entry.Election) {
      openJobs.clear();
    } else if (entry instanceof Entry.Begin) {
      openJobs.add(position);
    } else if (entry instanceof Entry.PublishFlush flush) {
      publish(flush, rules);
    } else if (entry instanceof Entry.PublishMerge merge) {
      publish(merge, rules);
    } else if (entry instanceof Entry.Release release) {
      released = Math.max(released, release.upTo());
      retired.values().removeIf(at -> at <= released);
    } else if (entry instanceof Entry.Announce announce) {
      announced = Math.max(announced, announce.version());
      versions.headMap(announced).clear();
    } else if (entry instanceof Entry.KeepSnapshot) {
      snapshots.put(
          position, rules.contains(Rule.SNAPSHOT_PINS_RETIRED) ? unreleased() : Set.copyOf(live));
    } else if (entry instanceof Entry.ForgetOldestSnapshot) {
      snapshots.pollFirstEntry();
    }
  }

  private void publish(Entry.PublishFlush flush, Set<Rule> rules) {
    Set<Integer> kept = referenced();
    kept.add(flush.job());
    Bucket.Version version = flush.version();
    if (close(flush.job(), flush.after() == flushed, rules)
        && (kept.containsAll(version.segmentOfKey().values())
            || !rules.contains(Rule.VERSION_IS_REFERENCED))) {
      live.add(flush.job());
      flushed = version.position();
      versions.put(flushed, version);
    }
  }

  private void publish(Entry.PublishMerge merge, Set<Rule> rules) {
    if (close(merge.job(), live.containsAll(merge.inputs()), rules)) {
      live.removeAll(merge.inputs());
      merge.inputs().forEach(input -> retired.put(input, position));
      live.add(merge.job());
    }
  }

  /** Closes a job, and says whether its result counts. */
  private boolean close(int job, boolean hasCurrentInputs, Set<Rule> rules) {
    return (openJobs.remove(job) || !rules.contains(Rule.JOB_IS_OPEN))
        && (hasCurrentInputs || !rules.contains(Rule.INPUTS_ARE_CURRENT));
  }

  private Set<Integer> unreleased() {
    Set<Integer> all = new TreeSet<>(live);
    all.addAll(retired.keySet());
    return all;
  }

  Set<Integer> referenced() {
    Set<Integer> all = unreleased();
    snapshots.values().forEach(all::addAll);
    versions.values().forEach(version -> all.addAll(version.segmentOfKey().values()));
    return all;
  }

  /** What is garbage at one position stays garbage, so an outdated ledger is safe to ask. */
  boolean isGarbage(int job, Set<Rule> rules) {
    return (job <= position || !rules.contains(Rule.SWEEP_SPARES_LATER_JOBS))
        && !openJobs.contains(job)
        && !referenced().contains(job);
  }
}
