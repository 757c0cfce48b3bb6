package io.vicinal.cluster.membership;

import io.vicinal.api.internal.error.Invalid;
import io.vicinal.cluster.raft.LogMember;
import io.vicinal.cluster.tls.ReloadingCredentials;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The nodes that are a cluster together, as one of them knows them.
 *
 * @param cluster its name
 * @param node the name of this one
 * @param members all of them, the same on each; none for a node that is alone, which names itself
 * @param replicas how many of them have each shard of a new collection; 0 for all
 * @param zone the failure domain of this node, such as a rack; empty if none
 * @param credentials with which they know each other over TLS, if they do; the caller closes them
 *     after the database
 * @param bindHost where this node listens for the others; empty for its host among the members
 */
public record Membership(
    String cluster,
    String node,
    List<LogMember> members,
    int replicas,
    String zone,
    Optional<ReloadingCredentials> credentials,
    Optional<String> bindHost) {
  /** A node without others. */
  public static final Membership ALONE = new Membership("", "", List.of(), 0, "", Optional.empty());

  /** A node that listens where the others call it. */
  public Membership(
      String cluster,
      String node,
      List<LogMember> members,
      int replicas,
      String zone,
      Optional<ReloadingCredentials> credentials) {
    this(cluster, node, members, replicas, zone, credentials, Optional.empty());
  }

  /** Copies the list. */
  public Membership {
    members = List.copyOf(members);
    List<String> names = names(members);
    if (!members.isEmpty() && !names.contains(node)) {
      throw Invalid.configuration("node '" + node + "' is none of the members " + names);
    }
    if (new HashSet<>(names).size() < names.size()) {
      throw Invalid.configuration(
          "the members " + names + " have a name twice; expected each once");
    }
  }

  /** The same over TLS. */
  public Membership with(ReloadingCredentials tls) {
    return new Membership(cluster, node, members, replicas, zone, Optional.of(tls), bindHost);
  }

  /** The same with a bind address. */
  public Membership listeningOn(String host) {
    return new Membership(cluster, node, members, replicas, zone, credentials, Optional.of(host));
  }

  /** Whether there are no others, and the node keeps its logs by itself. */
  public boolean isAlone() {
    return members.isEmpty();
  }

  /**
   * The identity of a new cluster: the name-based UUID (version 3) of its name and the names of its
   * first members. Nodes that were told of different members never agree on anything.
   */
  UUID id() {
    return id(cluster, names());
  }

  /** The identity of a cluster that began with these members, sorted. */
  static UUID id(String cluster, List<String> members) {
    String text = "vicinal cluster " + cluster + " of " + members;
    return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8));
  }

  /** The names of the members, sorted. */
  public List<String> names() {
    return names(members);
  }

  /** The names of all members but this one, sorted. */
  List<String> others() {
    return names().stream().filter(name -> !name.equals(node)).toList();
  }

  /** This node among the members. */
  public LogMember self() {
    return members.stream().filter(each -> each.node().equals(node)).findAny().orElseThrow();
  }

  /** This node at its bind address. */
  public LogMember listener() {
    return new LogMember(node, bindHost.orElse(self().host()), self().port());
  }

  private static List<String> names(List<LogMember> members) {
    return members.stream().map(LogMember::node).sorted().toList();
  }
}
