package io.vicinal.cluster.shared;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Runs three {@link ModelNode}s through random events, and checks them after each event. */
final class ProtocolSimulation {
  private static final int EVENTS = 1500;
  private static final int KEYS = 8;

  private final SplittableRandom random;
  private final CommittedLog log;
  private final Bucket bucket = new Bucket();
  private final List<Runnable> network = new ArrayList<>();
  private final List<Runnable> delayed = new ArrayList<>();
  private final List<ModelNode> nodes;
  private ModelNode leader;

  /** The version from which a standby goes on. The first cluster keeps running. */
  private Optional<Bucket.Version> promoted = Optional.empty();

  private record Event(int weight, Runnable action) {}

  ProtocolSimulation(Set<Rule> rules, SplittableRandom random) {
    this.random = random;
    this.log = new CommittedLog(rules);
    this.nodes =
        Stream.generate(() -> new ModelNode(rules, log, bucket, network)).limit(3).toList();
    this.leader = nodes.get(0);
  }

  /** Throws an {@link AssertionError} that names the broken invariant. */
  void run() {
    // Each simulation has weights of its own, and leaves out some kinds of fault.
    List<Runnable> urn = new ArrayList<>();
    work()
        .forEach(each ->
            urn.addAll(Collections.nCopies(each.weight() * random.nextInt(1, 4), each.action())));
    faults()
        .forEach(each ->
            urn.addAll(Collections.nCopies(each.weight() * random.nextInt(3), each.action())));
    int promotion = random.nextInt(3 * EVENTS);
    for (int event = 0; event < EVENTS; event++) {
      if (event == promotion) {
        bucket.hasAnotherOwner = true;
        network.add(() -> promoted = promoted.or(bucket::newestVersion));
      }
      any(urn).run();
      checkInvariants();
    }
    heal();
    if (!bucket.hasAnotherOwner) {
      purge();
    }
  }

  private List<Event> work() {
    return List.of(
        new Event(12, this::write),
        new Event(40, () -> takeAny(network).ifPresent(Runnable::run)),
        onAnyNode(70, node -> takeAny(node.steps).ifPresent(Runnable::run)),
        onAnyNode(20, node -> node.applyUpTo(node.memory.applied + random.nextInt(40))),
        onAnyNode(10, ModelNode::adopt),
        onAnyNode(8, ModelNode::writeCheckpoint),
        onLeader(4, ModelNode::flush),
        onLeader(4, node -> node.merge(id -> random.nextInt(4) > 0, false, other(node))),
        onLeader(3, node -> node.release(other(node))),
        onLeader(3, ModelNode::announce),
        onLeader(3, ModelNode::sweep),
        new Event(2, () -> log.append(new Entry.ForgetOldestSnapshot())),
        new Event(3, () -> any(nodes).repairFrom(any(nodes))),
        new Event(1, () -> any(nodes).isPaused = false),
        new Event(4, () -> bucket.isDown = false),
        new Event(2, () -> takeAny(delayed).ifPresent(Runnable::run)));
  }

  private List<Event> faults() {
    return List.of(
        new Event(1, () -> log.append(new Entry.KeepSnapshot())),
        new Event(1, () -> any(nodes).restart()),
        new Event(1, () -> bucket.isDown = true),
        onAnyNode(3, this::elect),
        new Event(2, () -> takeAny(network)),
        new Event(10, () -> takeAny(network).ifPresent(delayed::add)),
        new Event(2, () -> takeAny(network).ifPresent(each -> network.addAll(List.of(each, each)))),
        onLeader(1, node -> node.merge(id -> true, true, other(node))),
        onAnyNode(3, node -> node.isPaused = nodes.stream().noneMatch(each -> each.isPaused)),
        onAnyNode(1, this::loseDisk));
  }

  private Event onAnyNode(int weight, Consumer<ModelNode> action) {
    return new Event(
        weight, () -> Optional.of(any(nodes)).filter(ModelNode::isRunning).ifPresent(action));
  }

  private Event onLeader(int weight, Consumer<ModelNode> action) {
    return new Event(
        weight, () -> Optional.of(leader).filter(ModelNode::isRunning).ifPresent(action));
  }

  private void write() {
    int key = random.nextInt(KEYS);
    int value = random.nextInt();
    log.append(
        any(
            List.of(
                new Entry.Upsert(key, value),
                new Entry.BulkLoad(key, value),
                new Entry.Patch(key),
                new Entry.Delete(key))));
  }

  private void elect(ModelNode node) {
    leader = node;
    log.append(new Entry.Election());
  }

  /** Raft survives the loss of one disk at a time. */
  private void loseDisk(ModelNode node) {
    if (nodes.stream().allMatch(each -> each.hasDisk)) {
      node.loseDisk();
    }
  }

  private void checkInvariants() {
    Ledger ledger = log.at(log.end()).ledger();
    require(bucket.has(ledger.referenced()), "a referenced segment is missing");
    for (ModelNode node : nodes) {
      require(
          node.memory.values(row -> true).equals(log.at(node.memory.applied).records()),
          "a replica has wrong records");
    }
    require(
        nodes.stream().filter(node -> !bucket.has(node.checkpoint.segments)).count() <= 1,
        "a majority has lost segments");
    require(
        bucket.newestVersion().map(this::isWhole).orElse(true), "the newest version is not whole");
    require(promoted.map(this::isWhole).orElse(true), "the promoted standby has lost records");
    Set<Integer> values = new HashSet<>();
    require(
        ledger.live.stream()
            .flatMap(id -> bucket.existing(id).values().values().stream())
            .allMatch(values::add),
        "a row is published twice");
  }

  private boolean isWhole(Bucket.Version version) {
    return bucket.read(version).equals(log.at(version.position()).records());
  }

  /** Ends all faults. Every replica must then catch up. */
  private void heal() {
    bucket.isDown = false;
    network.addAll(delayed);
    nodes.forEach(node -> node.isPaused = false);
    settle();
    require(nodes.stream().allMatch(node -> node.hasDisk && node.catchUp()), "a replica is stuck");
  }

  /** Rewrites everything. The bucket must then hold the live records and nothing else. */
  private void purge() {
    elect(leader);
    while (!log.at(log.end()).ledger().snapshots.isEmpty()) {
      log.append(new Entry.ForgetOldestSnapshot());
    }
    List<Runnable> jobs =
        List.of(
            leader::flush,
            () -> leader.merge(id -> true, false, other(leader)),
            leader::flush,
            leader::announce,
            () -> leader.release(other(leader)),
            leader::sweep);
    for (Runnable job : jobs) {
      job.run();
      settle();
    }
    require(
        bucket.segments.keySet().equals(leader.ledger().live) && bucket.pointers.size() == 1,
        "garbage remains");
    Map<Integer, Integer> records = log.at(log.end()).records();
    require(
        bucket.segments.values().stream()
            .allMatch(each -> records.entrySet().containsAll(each.values().entrySet())),
        "a purged value remains");
    require(
        bucket.read(bucket.newestVersion().orElseThrow()).equals(records),
        "the last version lacks a write");
  }

  private void settle() {
    while (!network.isEmpty() || nodes.stream().anyMatch(node -> !node.steps.isEmpty())) {
      takeAny(random.nextBoolean() ? network : any(nodes).steps).ifPresent(Runnable::run);
      checkInvariants();
    }
    for (ModelNode node : nodes) {
      nodes.forEach(node::repairFrom);
      if (node.hasDisk && node.catchUp()) {
        node.writeCheckpoint();
      }
    }
    checkInvariants();
  }

  static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new AssertionError(otherwise);
    }
  }

  private ModelNode other(ModelNode node) {
    return nodes.get((nodes.indexOf(node) + random.nextInt(1, nodes.size())) % nodes.size());
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private Optional<Runnable> takeAny(List<Runnable> waiting) {
    return waiting.isEmpty()
        ? Optional.empty()
        : Optional.of(waiting.remove(random.nextInt(waiting.size())));
  }
}
