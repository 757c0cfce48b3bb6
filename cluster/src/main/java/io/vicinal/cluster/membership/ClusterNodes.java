package io.vicinal.cluster.membership;

import io.vicinal.cluster.raft.LogGroup;
import io.vicinal.cluster.raft.LogMember;
import io.vicinal.core.catalog.ClusterNode;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * The nodes that are a cluster now: those it began with, until some came or went, as the catalog
 * then says. Their addresses are those of the configuration where it has them, for they may change.
 * Thread safe.
 */
public final class ClusterNodes {

  private final List<ClusterNode> first;
  private volatile List<ClusterNode> present;

  /** The nodes that a cluster began with, as the configuration has them. */
  public ClusterNodes(Membership membership) {

    this.first =
        membership.members().stream()
            .map(each -> new ClusterNode(each.node(), each.host(), each.port(), false))
            .toList();
    this.present = first;
  }

  /**
   * Takes what the catalog says.
   *
   * @param latest the nodes; none if they are those that the cluster began with
   * @param connecting is told of each that is new, or has another address
   */
  public synchronized void follow(List<ClusterNode> latest, Consumer<LogMember> connecting) {
    List<ClusterNode> next =
        latest.isEmpty() ? first : latest.stream().map(this::configured).toList();
    List<LogMember> known = members(names());
    next.stream()
        .map(ClusterNodes::member)
        .filter(member -> !known.contains(member))
        .forEach(connecting);
    present = next;
  }

  /** All of them. */
  public List<ClusterNode> all() {
    return present;
  }

  /** Their names, sorted. */
  public List<String> names() {
    return present.stream().map(ClusterNode::name).sorted().toList();
  }

  /** The names of those that may have shards, sorted. */
  public List<String> available() {
    return available(present);
  }

  /** The same among some. */
  public static List<String> available(List<ClusterNode> some) {
    return some.stream().filter(node -> !node.drained()).map(ClusterNode::name).sorted().toList();
  }

  /** Which of them are in which zone. */
  public Zones zones() {
    return Zones.of(present);
  }

  /** Some of them, with their addresses. */
  public List<LogMember> members(List<String> names) {
    return present.stream()
        .filter(node -> names.contains(node.name()))
        .map(ClusterNodes::member)
        .toList();
  }

  /** A log that some of them keep. */
  public LogGroup log(UUID group, String name, List<String> nodes) {
    return new LogGroup(group, name, members(nodes));
  }

  private ClusterNode configured(ClusterNode node) {
    return first.stream()
        .filter(each -> each.name().equals(node.name()))
        .findAny()
        .map(each -> node.at(each.host(), each.port()))
        .orElse(node);
  }

  private static LogMember member(ClusterNode node) {
    return new LogMember(node.name(), node.host(), node.port());
  }
}
