package io.vicinal.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.operator.ClusterView.Log;
import io.vicinal.operator.ClusterView.Member;
import io.vicinal.operator.ClusterView.Shard;
import io.vicinal.operator.Observation.ClaimState;
import io.vicinal.operator.Observation.PodState;
import io.vicinal.operator.Observation.SetState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Kubernetes and the nodes in it. Both react after random delays, and every drain and balance is
 * cut short after one move. An action that breaks an invariant of the operator fails the test.
 */
final class SimulatedCluster implements Actions.OnKubernetes, Actions.OnNodes {
  static final Names NAMES = new Names("db", "db-peers");
  static final int BROKEN_TEMPLATE = -1;

  int wanted;
  int template;
  Optional<Roster> roster = Optional.empty();
  Optional<Integer> replicas = Optional.empty();
  final Map<Integer, Integer> podTemplates = new TreeMap<>();
  final Map<Integer, ClaimState> claims = new TreeMap<>();
  final Set<Integer> down = new HashSet<>();
  final List<String> members = new ArrayList<>();
  final Set<String> drained = new HashSet<>();
  final List<Shard> shards = new ArrayList<>();
  final List<Integer> restarts = new ArrayList<>();

  private final Set<String> voters = new HashSet<>();
  private final Set<String> usedNames = new HashSet<>();
  private final SplittableRandom random;
  private int appliedTemplate;
  private long committed;

  SimulatedCluster(int nodes, SplittableRandom random) {
    this.random = random;
    wanted = nodes;
    members.addAll(Roster.initial(NAMES, nodes).nodes());
    voters.addAll(members);
    usedNames.addAll(members);
    Stream.of(3, 3, 3, 3).forEach(this::addShard);
    settle();
  }

  void addShard(int factor) {
    shards.add(new Shard("books", List.copyOf(members.subList(0, factor)), List.of(), List.of()));
  }

  /** Reconciles until the cluster is ready, or stays as it is. */
  Step settle() {
    Step last = reconcile();
    for (int round = 0; round < 1000 && last.reason() != Step.Reason.READY; round++) {
      last = reconcile();
    }
    return last;
  }

  Step reconcile() {
    Step step = Planner.next(observe());
    step.change().accept(new Actions(this, this));
    switch (random.nextInt(3)) {
      case 0 -> runControllers();
      case 1 -> changeVoters();
      default -> shards.replaceAll(this::finishMove);
    }
    return step;
  }

  private Observation observe() {
    Map<Integer, PodState> pods = new TreeMap<>();
    podTemplates.forEach((pod, its) -> {
      Optional<String> problem = isHealthy(pod) ? Optional.empty() : Optional.of("down");
      pods.put(pod, new PodState(its != appliedTemplate, runs(pod), problem));
    });
    List<Member> nodes =
        members.stream()
            .map(n -> new Member(n, NAMES.raftAddress(ordinal(n)), false, drained.contains(n)))
            .toList();
    ClusterView view = new ClusterView(nodes, voters, List.of(new Log("db-1", committed)), shards);
    Optional<SetState> set = replicas.map(n -> new SetState(n, template == appliedTemplate, true));
    return new Observation(
        NAMES, wanted, roster, set, pods, claims, Optional.of(view).filter(any -> hasQuorum()));
  }

  private void runControllers() {
    podTemplates.keySet().removeIf(pod -> pod >= replicas.orElse(0));
    claims.values().remove(ClaimState.DELETING);
    for (int pod = 0; pod < replicas.orElse(0); pod++) {
      podTemplates.putIfAbsent(pod, appliedTemplate);
      claims.putIfAbsent(pod, ClaimState.LIVE);
    }
  }

  private void changeVoters() {
    voters.retainAll(members);
    members.stream().filter(node -> runs(ordinal(node))).forEach(voters::add);
  }

  private Shard finishMove(Shard shard) {
    List<String> nodes = new ArrayList<>(shard.nodes());
    nodes.removeAll(shard.leaving());
    nodes.addAll(shard.joining());
    return new Shard(shard.collection(), nodes, List.of(), List.of());
  }

  private static int ordinal(String node) {
    return node.charAt("db-".length()) - '0';
  }

  private boolean runs(int pod) {
    return podTemplates.getOrDefault(pod, BROKEN_TEMPLATE) != BROKEN_TEMPLATE
        && !down.contains(pod);
  }

  private boolean isHealthy(int pod) {
    return runs(pod) && hasQuorum() && voters.stream().anyMatch(node -> ordinal(node) == pod);
  }

  private boolean hasQuorum() {
    return hasMajority(List.copyOf(voters));
  }

  private boolean hasMajority(List<String> group) {
    return 2 * group.stream().filter(node -> runs(ordinal(node))).count() > group.size();
  }

  long load(String node) {
    return shards.stream().filter(shard -> shard.involves(node)).count();
  }

  @Override
  public void publish(Roster next) {
    roster = Optional.of(next);
  }

  @Override
  public void applyStatefulSet(int size) {
    assertThat(voters).as("voters keep their pods").allMatch(node -> ordinal(node) < size);
    replicas = Optional.of(size);
    appliedTemplate = template;
  }

  @Override
  public void evictPod(int pod) {
    podTemplates.remove(pod);
    restarts.add(pod);
    assertThat(hasQuorum()).as("the metadata keeps its majority").isTrue();
    assertThat(shards).as("shards keep their majority").allMatch(s -> hasMajority(s.nodes()));
  }

  @Override
  public void deletePod(int pod) {
    assertThat(runs(pod)).as("running pods are evicted").isFalse();
    podTemplates.remove(pod);
    restarts.add(pod);
  }

  @Override
  public void retireClaim(int pod) {
    assertThat(Stream.concat(members.stream(), voters.stream())).noneMatch(n -> ordinal(n) == pod);
    claims.put(pod, ClaimState.RETIRED);
  }

  @Override
  public void deleteClaim(int pod) {
    assertThat(claims.put(pod, ClaimState.DELETING)).isEqualTo(ClaimState.RETIRED);
  }

  @Override
  public void add(String node, String address) {
    assertThat(usedNames.add(node)).as("%s is a new name", node).isTrue();
    assertThat(address).isEqualTo(NAMES.raftAddress(members.size()));
    assertThat(voters).as("one change at a time").hasSameElementsAs(members);
    assertThat(claims).as("a new node has no volume").doesNotContainKey(ordinal(node));
    members.add(node);
    committed++;
  }

  @Override
  public void drain(String node) {
    drained.add(node);
    for (String to : members) {
      if (move(node, to)) {
        return;
      }
    }
  }

  @Override
  public void undrain(String node) {
    drained.remove(node);
  }

  @Override
  public void remove(String node) {
    assertThat(load(node)).as("shards on %s", node).isZero();
    members.remove(node);
    drained.remove(node);
    assertThat(hasMajority(members)).as("the others have a majority").isTrue();
  }

  @Override
  public int balance() {
    for (String from : members) {
      for (String to : members) {
        if (load(from) - load(to) > 1 && move(from, to)) {
          return 1;
        }
      }
    }
    return 0;
  }

  private boolean move(String from, String to) {
    for (int i = 0; i < shards.size() && !drained.contains(to); i++) {
      Shard shard = shards.get(i);
      if (!shard.isMoving() && shard.involves(from) && !shard.involves(to)) {
        shards.set(i, new Shard(shard.collection(), shard.nodes(), List.of(to), List.of(from)));
        return true;
      }
    }
    return false;
  }
}
