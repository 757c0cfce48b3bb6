package io.vicinal.server.health;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.health.NodeHealth;
import io.vicinal.cluster.node.Futures;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Whether a node should be sent requests: not before it has recovered, and not once it is told to
 * stop. Thread safe.
 */
public final class Readiness {
  private static final NodeHealth UNOPENED =
      new NodeHealth(
          Optional.empty(), Optional.empty(), Optional.of("the Raft logs are not open yet"));

  private volatile @Nullable Supplier<NodeHealth> health;
  private Supplier<List<String>> unopened = List::of;
  private volatile String opening = "collections are still being opened";
  private BooleanSupplier caughtUp = () -> false;
  private boolean serving;
  private boolean warming;
  private boolean stopping;

  /**
   * One of the conditions of being ready.
   *
   * @param name of the condition
   * @param passed whether it holds
   * @param reason why not
   */
  public record Check(String name, boolean passed, String reason) {}

  /**
   * The collections are open: what was acknowledged before the last stop is there.
   *
   * @param ofDatabase gives the present health of the disk, the connections and the Raft logs
   */
  public synchronized void recovered(Supplier<NodeHealth> ofDatabase) {
    health = ofDatabase;
  }

  /**
   * Gives the collections that could not be opened. They fail the strict checks. They fail the
   * check of recovery only while the health of the logs holds them against this node, because all
   * nodes may lack the same collection.
   *
   * @param collections their names
   */
  public synchronized void requireOpened(Supplier<List<String>> collections) {
    unopened = collections;
  }

  /** The node is one of several, so it may wait for the others for ever. */
  public synchronized void needsMajority() {
    opening += ", " + Futures.NEEDS_MAJORITY;
  }

  /** Every listener listens, and the warm-up begins. */
  public synchronized void warmingUp() {
    warming = true;
  }

  /** Every listener listens, and the warm-up's first part is over. */
  public synchronized void serving() {
    serving = true;
  }

  /** The node was told to stop. There is no way back. */
  public synchronized void stopping() {
    stopping = true;
  }

  /** The conditions, in the order in which they come true. */
  public synchronized List<Check> checks() {
    List<Check> checks = new ArrayList<>();
    NodeHealth present = health == null ? UNOPENED : health.get();
    List<String> missing = present.logs().isPresent() ? unopened.get() : List.of();
    checks.add(
        new Check(
            "recovery",
            health != null && missing.isEmpty(),
            missing.isEmpty()
                ? "the " + opening
                : missing.size()
                    + " collections are damaged or could not be opened;"
                    + " the node's log says which"));
    checks.add(check("disk", present.disk()));
    checks.add(check("peers", present.peers()));
    checks.add(check("logs", present.logs()));
    checks.add(
        new Check(
            "listeners",
            serving,
            warming
                ? "the node is warming up (search.warm-up)"
                : "Arrow Flight does not listen yet"));
    checks.add(new Check("running", !stopping, "the node is stopping"));
    return checks;
  }

  /** Sets the condition that {@link #strictChecks} adds. */
  public synchronized void requireStrictly(BooleanSupplier isCaughtUp) {
    caughtUp = isCaughtUp;
  }

  /** The conditions under which another node may be stopped: all replicas here must work too. */
  public synchronized List<Check> strictChecks() {
    List<Check> checks = checks();
    checks.add(
        new Check(
            "replicas",
            caughtUp.getAsBoolean() && unopened.get().isEmpty(),
            "a replica is not open, awaits its repair, has no leader, or has not caught up"));
    return checks;
  }

  private static Check check(String name, Optional<String> problem) {
    return new Check(name, problem.isEmpty(), problem.orElse(""));
  }

  /**
   * Refuses to work without the collections.
   *
   * @throws VicinalException {@link ErrorCode#UNAVAILABLE}
   */
  public void requireRecovered() {
    if (health == null) {
      throw new VicinalException(ErrorCode.UNAVAILABLE, "the node is starting: its " + opening);
    }
  }
}
