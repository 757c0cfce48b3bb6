package io.vicinal.operator;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The ConfigMap from which a starting pod takes {@code cluster.members}. It follows the cluster's
 * catalog, and the StatefulSet's size follows it. Like the volumes, it outlives the resource.
 *
 * @param nodes their names, by ordinal
 * @param scaling the ordinals that an unfinished scaling adds or drains. Without it, the operator
 *     leaves drains and shard placement to the administrator
 */
record Roster(List<String> nodes, Optional<Span> scaling) {
  private static final String MEMBERS = "members";
  private static final String SCALING = "scaling";

  /** Ordinals, without {@code to}. */
  record Span(int from, int to) {}

  /** The first nodes of a cluster have the names of their pods. */
  static Roster initial(Names names, int size) {
    return new Roster(IntStream.range(0, size).mapToObj(names::pod).toList(), Optional.empty());
  }

  /** Empty if the data names no members. */
  static Optional<Roster> parse(Map<String, String> data) {
    Optional<Span> scaling =
        Optional.ofNullable(data.get(SCALING))
            .map(text -> text.split("-", 2))
            .map(ends -> new Span(Integer.parseInt(ends[0]), Integer.parseInt(ends[1])));
    return Optional.ofNullable(data.get(MEMBERS))
        .map(text -> Stream.of(text.split(",")).map(each -> each.replaceFirst("=.*", "")).toList())
        .map(nodes -> new Roster(nodes, scaling));
  }

  Map<String, String> data(Names names) {
    Map<String, String> data = new HashMap<>();
    data.put(
        MEMBERS,
        IntStream.range(0, size())
            .mapToObj(ordinal -> nodes.get(ordinal) + "=" + names.raftAddress(ordinal))
            .collect(Collectors.joining(",")));
    scaling.ifPresent(span -> data.put(SCALING, span.from() + "-" + span.to()));
    return data;
  }

  int size() {
    return nodes.size();
  }

  /** Widens the scaling to all nodes from an ordinal on. */
  Roster scalingFrom(int ordinal) {
    Span former = scaling.orElse(new Span(ordinal, size()));
    Span span = new Span(Math.min(former.from(), ordinal), Math.max(former.to(), size()));
    return new Roster(nodes, Optional.of(span));
  }
}
