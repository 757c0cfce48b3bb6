package io.vicinal.operator;

import java.util.function.Consumer;

/** The outcome of a decision: at most one change, and what the resource's status says of it. */
record Step(Reason reason, String message, Consumer<Actions> change) {
  /** The reason of the condition {@code Ready}. */
  enum Reason {
    READY,
    CONFIGURING,
    SCALING,
    RESTARTING,
    WAITING,
    /** Needs an administrator. */
    BLOCKED,
    /** A call failed, and will be decided anew. */
    RETRYING
  }

  static Step report(Reason reason, String message) {
    return new Step(reason, message, actions -> {});
  }

  static Step waitFor(String what) {
    return report(Reason.WAITING, "waiting for " + what);
  }

  static Step blocked(String why) {
    return report(Reason.BLOCKED, why);
  }

  static Step onKubernetes(Reason reason, String message, Consumer<Actions.OnKubernetes> change) {
    return new Step(reason, message, actions -> change.accept(actions.kubernetes()));
  }

  static Step onNodes(String message, Consumer<Actions.OnNodes> change) {
    return new Step(Reason.SCALING, message, actions -> change.accept(actions.nodes()));
  }
}
