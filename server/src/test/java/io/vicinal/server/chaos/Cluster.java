package io.vicinal.server.chaos;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionTimeoutException;

/** Several nodes, and what can happen to them. For one thread. */
final class Cluster implements AutoCloseable {
  /** How long nodes may take to start, on a machine that does much else. */
  private static final Duration START = Duration.ofMinutes(4);

  private static final Duration LATENCY = Duration.ofMillis(100);
  private static final int RESET_MILLIS = 500;
  private static final double LOST = 0.1;
  private static final Duration ELECTION = Duration.ofMillis(2500);
  private static final Duration SYNC_DELAY = Duration.ofMillis(150);
  private static final List<Duration> JUMPS =
      List.of(Duration.ofSeconds(30), Duration.ofHours(1), Duration.ofDays(400));

  /** Longer than most restarts take. One that takes longer only adds to the moves. */
  private static final String REPLACEMENT_AFTER = "30s";

  private final Network network;
  private final List<Member> members = new ArrayList<>();
  private final List<ProcessMember> processes = new ArrayList<>();

  private final List<Integer> living = new ArrayList<>();
  private final DamageLedger damages = new DamageLedger();
  private final ColumnChanges columns = new ColumnChanges();

  private final List<Volume> volumes = new ArrayList<>();
  private final VolumeRestore restore = new VolumeRestore();
  private Optional<Balancer> balancer = Optional.empty();
  private Optional<TrialStore> store = Optional.empty();

  private Cluster(Network network) {
    this.network = network;
  }

  /** Starts nodes with new files below a folder, and returns when they are ready. */
  static Cluster start(TrialPlan plan, Path folder) throws IOException {
    return start(plan, folder, member -> {});
  }

  /** As above, with something done to each process before. */
  static Cluster start(TrialPlan plan, Path folder, Consumer<ProcessMember> preparation)
      throws IOException {
    Cluster cluster =
        new Cluster(
            plan.hosting() == Hosting.HOSTS
                ? HostNetwork.create(plan.nodes())
                : new RelayNetwork(plan.nodes()));
    try {
      if (plan.isShared()) {
        cluster.store = Optional.of(new TrialStore(linkToStore(plan, folder.toAbsolutePath())));
      }
      for (int node = 0; node < plan.nodes(); node++) {
        cluster.add(plan, node, folder.resolve(Network.name(node)));
      }
      if (plan.has(Fault.Kind.KEY_ROTATION)) {
        KeyRotation.handOut(cluster.processes, new SecureRandom());
        if (plan.has(Fault.Kind.MEMORY_FULL)) {
          // Otherwise a heap takes minutes to fill.
          for (ProcessMember process : cluster.processes) {
            process.optimizeCiphers();
          }
        }
      }
      cluster.processes.forEach(preparation);
      cluster.start(cluster.members);
      cluster.processes.forEach(cluster.damages::spareLogsOf);
      if (cluster.network instanceof HostNetwork hosts) {
        cluster.balancer = Optional.of(Balancer.start(hosts, folder));
      }
      return cluster;
    } catch (IOException | RuntimeException | Error e) {
      cluster.close();
      throw e;
    }
  }

  private static StoreLink linkToStore(TrialPlan plan, Path folder) throws IOException {
    return plan.isOnS3()
        ? StoreLink.S3.start(
            folder, plan.hosting() == Hosting.HOSTS ? HostNetwork.ROUTER : "127.0.0.1")
        : StoreLink.Mount.create(folder);
  }

  private void add(TrialPlan plan, int node, Path home) throws IOException {
    living.add(node);
    if (plan.hosting() == Hosting.ONE_PROCESS) {
      members.add(new LocalMember(network, node, home));
      return;
    }
    Optional<Machine> machine =
        plan.needsMachines() ? Optional.of(Machine.create(home)) : Optional.empty();
    ProcessMember process = new ProcessMember(network, node, home, machine);
    if (plan.has(Fault.Kind.KEY_ROTATION)) {
      process.set("encryption.key", "file:" + process.keyFile());
    }
    if (store.isPresent()) {
      store.get().link().nodeOptions().forEach(process::set);
      process.set("shared.cache-size", BulkClient.CACHE_SIZE);
      process.set("shared.version-interval", "3s");
      process.set("shared.version-retention", "5s");
    }
    if (plan.hosting() == Hosting.HOSTS) {
      process.scrubEvery(Duration.ofSeconds(plan.slowdown()));
    }
    if (plan.has(Fault.Kind.LOST_NODE)) {
      process.set("cluster.replacement.after", REPLACEMENT_AFTER);
    }
    if (plan.has(Fault.Kind.FULL_DISK_RESTART)) {
      volumes.add(Volume.mount(process.volume()));
    }
    processes.add(process);
    members.add(process);
  }

  /** The numbers of the nodes that are not lost. */
  List<Integer> living() {
    return List.copyOf(living);
  }

  /** Those nodes. */
  List<Member> members() {
    return living.stream().map(members::get).toList();
  }

  /** The same as {@link #members} if these are processes; otherwise none. */
  List<ProcessMember> processes() {
    return processes.stream().filter(members()::contains).toList();
  }

  /** What is in front of the nodes, if they are on separate hosts. */
  Optional<Balancer> balancer() {
    return balancer;
  }

  /** Where the nodes share their segments, if they do. */
  Optional<TrialStore> store() {
    return store;
  }

  DamageLedger damages() {
    return damages;
  }

  ColumnChanges columns() {
    return columns;
  }

  /** Requires that no damage has spread, and that none is left. The nodes must not run. */
  String requireSound() throws IOException, InterruptedException {
    for (ProcessMember process : processes()) {
      process.check();
    }
    return damages.requireNoOtherDamage(processes);
  }

  private List<ProcessMember> processes(Fault fault) {
    return fault.nodes().stream().map(processes::get).toList();
  }

  private List<Machine> machines(Fault fault) {
    return processes(fault).stream().map(ProcessMember::machine).toList();
  }

  /** Has a fault begin. One that needs no end is over when this returns. */
  void begin(Fault fault, Random random) throws IOException, InterruptedException {
    List<Integer> others = fault.others(living);
    List<Member> hit = fault.nodes().stream().map(members::get).toList();
    switch (fault.kind()) {
      case KILL, POWER_FAILURE -> {
        for (Member member : hit) {
          member.kill();
        }
      }
      case STOP -> {
        for (Member member : hit) {
          member.stop();
        }
      }
      case ROLLING_RESTART -> {
        for (Member member : hit) {
          member.stop();
          start(List.of(member));
        }
      }
      case PAUSE -> {
        for (ProcessMember member : processes(fault)) {
          member.pause();
        }
      }
      case ISOLATION -> cutBothWays(fault.nodes(), everybody());
      case SPLIT -> cutBothWays(fault.nodes(), others);
      case DEAFNESS -> network.cut(others, fault.nodes());
      case SILENCE -> network.cut(fault.nodes(), others);
      case LATENCY -> network.slowDown(LATENCY);
      case RESETS -> network.reset(0, 1);
      case LOSS -> network.lose(LOST, random);
      case DISK_FULL -> machines(fault).forEach(machine -> machine.fillDisk(random));
      case ALL_DISKS_FULL -> {
        machines(fault).forEach(machine -> machine.fillDisk(random));
        unseatLeaders();
      }
      case FLIPPED_BIT, DELETED_FILE ->
          damages.inflict(fault.kind(), processes(fault).get(0), random);
      case LOST_NODE -> {
        processes(fault).get(0).destroy();
        living.removeAll(fault.nodes());
      }
      case KEY_ROTATION -> KeyRotation.rotate(processes, random);
      case SCHEMA_CHANGE -> columns.makeRound(members().get(random.nextInt(living.size())));
      case STORE_OUTAGE -> cutOffStore();
      case DAMAGED_OBJECT -> store.orElseThrow().damageObject(random);
      case MEMORY_FULL -> Ballast.fill(members().get(0), random);
      case SLOW_FSYNC -> machines(fault).forEach(machine -> machine.delaySyncs(SYNC_DELAY));
      case CLOCK_JUMP -> machines(fault).forEach(machine -> machine.shiftClock(jump(random)));
      case BROKEN_LINK -> network.cut(fault.nodes(), fault.nodes());
      case CLOSED_INBOUND -> ((HostNetwork) network).closeInbound(fault.nodes().get(0));
      case CLOSED_OUTBOUND -> ((HostNetwork) network).closeOutbound(fault.nodes().get(0));
      case FROZEN_DISK -> machines(fault).forEach(Machine::freezeDisk);
      case FULL_DISK_RESTART -> restartOnFullDisk(fault.nodes().get(0));
      case RESTORED_VOLUMES -> {
        damages.expectConflictsOn(processes(fault));
        restore.run(processes(fault), store);
      }
    }
    // A fault that no call meets proves nothing. Of five nodes one may have nothing to write.
    if (fault.kind().isOfMachine() && members.size() == Member.REPLICAS) {
      await(fault + " is felt").atMost(START).until(machines(fault).get(0)::wasFelt);
    }
  }

  private void cutBothWays(List<Integer> some, List<Integer> others) throws IOException {
    network.cut(some, others);
    network.cut(others, some);
  }

  private void cutOffStore() throws IOException {
    store.orElseThrow().link().cut();
    await("a transfer fails")
        .atMost(START)
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() -> {
          double failing = 0;
          for (ProcessMember process : processes()) {
            failing += process.metric("vicinal_shared_failing_replicas");
          }
          return failing > 0;
        });
  }

  private void restartOnFullDisk(int node) throws IOException {
    Member member = members.get(node);
    volumes.get(node).fill();
    member.kill();
    member.start();
    awaitEach(List.of(member), "listens with a full disk", Member::isListening);
  }

  /** Has every log elect anew, for which its members must write their votes. */
  private void unseatLeaders() throws IOException, InterruptedException {
    network.cut(everybody(), everybody());
    pass(ELECTION.toNanos());
    network.heal();
    pass(ELECTION.toNanos());
  }

  static void pass(long nanos) throws InterruptedException {
    // Nothing ends this wait but the time itself.
    new CountDownLatch(1).await(nanos, TimeUnit.NANOSECONDS);
  }

  private static Duration jump(Random random) {
    Duration jump = JUMPS.get(random.nextInt(JUMPS.size()));
    return random.nextBoolean() ? jump : jump.negated();
  }

  /** Lets a fault that has begun go on for its time. */
  void last(Fault fault, Random random) throws IOException, InterruptedException {
    long end = System.nanoTime() + fault.length().toNanos();
    for (long left = fault.length().toNanos(); left > 0; left = end - System.nanoTime()) {
      if (fault.kind() == Fault.Kind.RESETS) {
        int one = random.nextInt(members.size());
        network.reset(one, (one + 1 + random.nextInt(members.size() - 1)) % members.size());
        left = Math.min(left, TimeUnit.MILLISECONDS.toNanos(random.nextInt(RESET_MILLIS)));
      }
      pass(left);
    }
  }

  /** Undoes what {@link #begin} did; nodes may be starting when this returns. */
  void end(Fault fault) throws IOException {
    List<Member> hit = fault.nodes().stream().map(members::get).toList();
    switch (fault.kind()) {
      case KILL, POWER_FAILURE, STOP -> {
        for (Member member : hit) {
          member.start();
        }
      }
      case PAUSE -> {
        for (ProcessMember member : processes(fault)) {
          member.resume();
        }
      }
      case MEMORY_FULL -> Ballast.drop(members().get(0));
      case STORE_OUTAGE -> store.orElseThrow().link().restore();
      case ROLLING_RESTART,
          DAMAGED_OBJECT,
          FLIPPED_BIT,
          DELETED_FILE,
          LOST_NODE,
          KEY_ROTATION,
          SCHEMA_CHANGE,
          RESTORED_VOLUMES -> {
        // It has ended, or never does.
      }
      case ISOLATION, SPLIT, DEAFNESS, SILENCE, LATENCY, RESETS, LOSS -> network.heal();
      case BROKEN_LINK, CLOSED_INBOUND, CLOSED_OUTBOUND -> network.heal();
      case FULL_DISK_RESTART -> volumes.get(fault.nodes().get(0)).free();
      case DISK_FULL, ALL_DISKS_FULL, SLOW_FSYNC, CLOCK_JUMP, FROZEN_DISK ->
          machines(fault).forEach(Machine::heal);
    }
  }

  /** Returns when all nodes are ready. */
  void awaitReady() throws IOException {
    awaitEach(members(), "is ready", Member::isReady);
  }

  /** Returns when the processes of all nodes have started. */
  void awaitListening() throws IOException {
    awaitEach(members(), "listens", Member::isListening);
  }

  private void start(List<Member> stopped) throws IOException {
    for (Member member : stopped) {
      member.start();
    }
    awaitEach(stopped, "is ready", Member::isReady);
  }

  private void awaitEach(List<Member> started, String what, Predicate<Member> condition)
      throws IOException {
    for (Member member : started) {
      try {
        await(member + " " + what).atMost(START).until(() -> condition.test(member));
      } catch (ConditionTimeoutException e) {
        printThreads();
        throw new AssertionError(e.getMessage(), e);
      }
    }
  }

  /** Has every node say what its threads do. */
  void printThreads() throws IOException {
    for (Member member : members()) {
      member.printThreads();
    }
  }

  private List<Integer> everybody() {
    return IntStream.range(0, members.size()).boxed().toList();
  }

  @Override
  public void close() throws IOException {
    members.forEach(Member::close);
    balancer.ifPresent(Balancer::close);
    network.close();
    if (store.isPresent()) {
      store.get().close();
    }
    for (Volume volume : volumes) {
      volume.close();
    }
  }
}
