package io.vicinal.operator;

/** What a step can change. A call that throws may still have had its effect. */
record Actions(OnKubernetes kubernetes, OnNodes nodes) {
  /** Changes of Kubernetes objects. Each fails if its object is no longer the observed one. */
  interface OnKubernetes {
    void publish(Roster roster);

    void applyStatefulSet(int replicas);

    /** Deletes a pod if the disruption budget allows it. */
    void evictPod(int ordinal);

    void deletePod(int ordinal);

    void retireClaim(int ordinal);

    void deleteClaim(int ordinal);
  }

  /** The commands of {@code vicinal cluster}. */
  interface OnNodes {
    void add(String node, String address);

    void drain(String node);

    void undrain(String node);

    void remove(String node);

    /** Returns the number of moves that it started. */
    int balance();
  }
}
