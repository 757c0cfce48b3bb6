package io.vicinal.server.chaos;

import java.util.List;
import java.util.stream.Stream;

/** Where the nodes of a trial run. */
enum Hosting {
  /** Each is a {@link ProcessMember}. */
  PROCESSES,
  /** Each is a {@link LocalMember}. */
  ONE_PROCESS;

  /** What can happen to them there. */
  List<Fault.Kind> faults() {
    return Stream.of(Fault.Kind.values())
        .filter(kind -> this == PROCESSES || !kind.isOfProcess())
        .toList();
  }
}
