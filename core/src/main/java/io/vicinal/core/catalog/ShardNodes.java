package io.vicinal.core.catalog;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The nodes of a cluster that have to do with a shard, by their names.
 *
 * <p>Others get it without a pause for those who use it: nodes that join copy it, and keep its log
 * together with the present ones. Then they {@linkplain #switched take over} at once. Only after
 * that do those that leave stop keeping the log.
 *
 * @param replicas those that have it and answer for it
 * @param joining those that are to have it
 * @param leaving those that are to have it no longer
 */
public record ShardNodes(List<String> replicas, List<String> joining, List<String> leaving) {
  /** Copies the lists. */
  public ShardNodes {
    replicas = List.copyOf(replicas);
    joining = List.copyOf(joining);
    leaving = List.copyOf(leaving);
  }

  /** Nodes that have a shard and keep it. */
  public static ShardNodes of(List<String> replicas) {
    return new ShardNodes(replicas, List.of(), List.of());
  }

  /** The same for each shard of a collection. */
  public static List<ShardNodes> ofAll(List<List<String>> replicas) {
    return replicas.stream().map(ShardNodes::of).toList();
  }

  /** Whether no node joins or leaves. */
  public boolean isSettled() {
    return joining.isEmpty() && leaving.isEmpty();
  }

  /** Whether those answer for it that are to have it, be it that others still keep its log. */
  public boolean isSwitched() {
    return joining.isEmpty() && leaving.stream().noneMatch(replicas::contains);
  }

  /** All that keep its log. */
  public List<String> members() {
    return Stream.of(replicas, joining, leaving).flatMap(List::stream).distinct().toList();
  }

  /** Those that are to be members of its log now: not one that leaves and is asked by nobody. */
  public List<String> voters() {
    return Stream.concat(replicas.stream(), joining.stream()).toList();
  }

  /** The same when others are to have it. */
  public ShardNodes movingTo(List<String> nodes) {
    return new ShardNodes(replicas, without(nodes, replicas), without(members(), nodes));
  }

  /** The same when those that are to have it answer for it. */
  public ShardNodes switched() {
    List<String> next = new ArrayList<>(without(replicas, leaving));
    next.addAll(joining);
    return new ShardNodes(next, List.of(), leaving);
  }

  /** The same when nobody else keeps its log. */
  public ShardNodes settled() {
    return of(replicas);
  }

  private static List<String> without(List<String> nodes, List<String> others) {
    return nodes.stream().filter(node -> !others.contains(node)).toList();
  }
}
