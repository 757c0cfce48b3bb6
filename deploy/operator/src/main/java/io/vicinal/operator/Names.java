package io.vicinal.operator;

import java.net.URI;

/** The names and addresses of a cluster's parts, by ordinal. The chart uses the same. */
record Names(String cluster, String peerDomain) {
  private static final int REST_PORT = 8740;
  private static final int RAFT_PORT = 8742;

  String pod(int ordinal) {
    return cluster + "-" + ordinal;
  }

  String claim(int ordinal) {
    return "data-" + pod(ordinal);
  }

  String roster() {
    return cluster + "-members";
  }

  String raftAddress(int ordinal) {
    return host(ordinal) + ":" + RAFT_PORT;
  }

  URI rest(int ordinal, String path) {
    return URI.create("https://" + host(ordinal) + ":" + REST_PORT + path);
  }

  private String host(int ordinal) {
    return pod(ordinal) + "." + peerDomain;
  }
}
