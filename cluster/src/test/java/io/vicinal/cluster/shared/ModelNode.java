package io.vicinal.cluster.shared;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Follows the protocol for one replica. Each job is a chain of steps, between which anything can
 * happen. No step asks whether the node still leads, so any job can be that of a replaced leader.
 */
final class ModelNode {
  final List<Runnable> steps = new ArrayList<>();
  ReplicaState memory = new ReplicaState();
  ReplicaState checkpoint = new ReplicaState();
  boolean hasDisk = true;
  boolean isPaused;

  private final Set<Rule> rules;
  private final CommittedLog log;
  private final Bucket bucket;

  /** Requests on their way to the log or the store. They outlive their sender. */
  private final List<Runnable> network;

  private int restarts;

  ModelNode(Set<Rule> rules, CommittedLog log, Bucket bucket, List<Runnable> network) {
    this.rules = rules;
    this.log = log;
    this.bucket = bucket;
    this.network = network;
  }

  boolean isRunning() {
    return hasDisk && !isPaused;
  }

  Ledger ledger() {
    return log.at(memory.applied).ledger();
  }

  void applyUpTo(int position) {
    while (memory.applied < Math.min(position, log.end())
        && memory.apply(log.at(memory.applied + 1).entry(), bucket, rules)) {
      Set<Integer> pinned = ledger().snapshots.get(memory.applied);
      if (pinned != null && memory.adopted >= ledger().released) {
        ProtocolSimulation.require(pinned.containsAll(memory.segments), "a snapshot lacks a pin");
      }
    }
  }

  void adopt() {
    memory.adopt(ledger(), bucket);
  }

  /** Says whether the replica has applied and adopted everything. */
  boolean catchUp() {
    applyUpTo(log.end());
    adopt();
    return memory.adopted == log.end();
  }

  void writeCheckpoint() {
    checkpoint = memory.copy();
  }

  void restart() {
    restarts++;
    steps.clear();
    memory = checkpoint.copy();
  }

  void loseDisk() {
    hasDisk = false;
    checkpoint = new ReplicaState();
    restart();
  }

  /** Takes another replica's state if this one has none, or has missed a release. */
  void repairFrom(ModelNode source) {
    if ((!hasDisk || !bucket.has(checkpoint.segments) || !bucket.has(memory.segments))
        && source.isRunning()
        && (!rules.contains(Rule.COPIES_ARE_CURRENT) || source.catchUp())) {
      checkpoint = source.memory.copy();
      hasDisk = true;
      restart();
    }
  }

  /** Uploads the private rows. */
  void flush() {
    begin(job -> {
      Bucket.Segment segment =
          new Bucket.Segment(
              memory.applied, memory.values(row -> row.segment() == ReplicaState.PRIVATE));
      Entry publish = new Entry.PublishFlush(job, ledger().flushed, memory.asVersion(job));
      put(() -> bucket.segments.put(job, segment), () -> propose(publish));
    });
  }

  /** Merges some live segments. A faulty merge loses a row. */
  void merge(Predicate<Integer> isInput, boolean isFaulty, ModelNode verifier) {
    begin(job -> {
      Set<Integer> inputs = ledger().live.stream().filter(isInput).collect(Collectors.toSet());
      if (inputs.isEmpty() || !bucket.serves(inputs)) {
        return;
      }
      NavigableMap<Integer, Integer> values =
          new TreeMap<>(memory.values(row -> inputs.contains(row.segment())));
      if (isFaulty) {
        values.pollFirstEntry();
      }
      Bucket.Segment segment = new Bucket.Segment(memory.applied, values);
      put(
          () -> bucket.segments.put(job, segment),
          () -> {
            if (!rules.contains(Rule.SECOND_REPLICA_VERIFIES)
                || verifier.verifies(segment, inputs)) {
              propose(new Entry.PublishMerge(job, inputs));
            }
          });
    });
  }

  private boolean verifies(Bucket.Segment segment, Set<Integer> inputs) {
    return isRunning()
        && catchUp()
        && segment
            .values()
            .entrySet()
            .containsAll(memory.values(row -> inputs.contains(row.segment())).entrySet());
  }

  private void begin(IntConsumer build) {
    int job = log.append(new Entry.Begin());
    steps.add(() -> {
      applyUpTo(job);
      if (!rules.contains(Rule.BUILDER_HAS_ADOPTED)) {
        build.accept(job);
        return;
      }
      adopt();
      if (memory.applied >= job && memory.adopted == memory.applied) {
        build.accept(job);
      }
    });
  }

  /** Releases what neither this replica nor one other uses, without waiting for the third. */
  void release(ModelNode other) {
    int agreed =
        rules.contains(Rule.MAJORITY_RELEASES)
            ? Math.min(reportedAdoption(), other.reportedAdoption())
            : reportedAdoption();
    steps.add(() -> propose(new Entry.Release(agreed)));
  }

  private int reportedAdoption() {
    return (rules.contains(Rule.ADOPTION_IS_DURABLE) ? checkpoint : memory).adopted;
  }

  /** Writes the pointer by which another cluster finds the newest version. */
  void announce() {
    if (ledger().versions.isEmpty()) {
      return;
    }
    Bucket.Version newest = ledger().versions.lastEntry().getValue();
    Entry announce = new Entry.Announce(newest.position());
    if (!rules.contains(Rule.POINTER_BEFORE_UNPIN)) {
      propose(announce);
    }
    put(() -> bucket.pointers.put(newest.position(), newest), () -> propose(announce));
  }

  void sweep() {
    if (rules.contains(Rule.OWNER_IS_READ_LAST)) {
      List<Runnable> deletes = chooseGarbage();
      steps.add(() -> {
        if (ownsBucket()) {
          steps.add(() -> network.addAll(deletes));
        }
      });
    } else if (ownsBucket()) {
      steps.add(() -> {
        applyUpTo(log.end());
        network.addAll(chooseGarbage());
      });
    }
  }

  private boolean ownsBucket() {
    return !bucket.isDown && !bucket.hasAnotherOwner;
  }

  private List<Runnable> chooseGarbage() {
    List<Runnable> deletes = new ArrayList<>();
    for (int job : bucket.segments.keySet()) {
      if (ledger().isGarbage(job, rules)) {
        deletes.add(() -> bucket.segments.remove(job));
      }
    }
    for (int version : bucket.pointers.headMap(ledger().announced).keySet()) {
      deletes.add(() -> bucket.pointers.remove(version));
    }
    return deletes;
  }

  private void propose(Entry entry) {
    network.add(() -> log.append(entry));
  }

  /** While the store is down, a put takes effect but gets no answer. */
  private void put(Runnable effect, Runnable afterAnswer) {
    int sender = restarts;
    network.add(() -> {
      effect.run();
      if (!bucket.isDown && sender == restarts) {
        steps.add(afterAnswer);
      }
    });
  }
}
