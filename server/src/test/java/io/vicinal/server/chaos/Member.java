package io.vicinal.server.chaos;

import io.vicinal.api.VectorDatabase;
import io.vicinal.core.encryption.Encryption;
import java.io.IOException;
import java.nio.file.Path;

/**
 * A node of a cluster that is started again and again; its text is its name. For one thread, but
 * for its clients.
 */
interface Member extends AutoCloseable {
  /** How many nodes have each shard. */
  int REPLICAS = 3;

  Path data();

  /** The key of that directory. */
  default Encryption encryption() {
    return Encryption.NONE;
  }

  /** Begins to start it; it is ready some time later. */
  void start() throws IOException;

  /** Whether it has come so far that clients can connect. */
  boolean isListening();

  /** Whether it says that it is ready. */
  boolean isReady();

  /** A client that is never cut off from the node, outlasts its restarts, and repeats nothing. */
  VectorDatabase connect();

  /** A client for before and after the faults, when the node has just started and is slow. */
  VectorDatabase connectPatiently();

  /** Has it end in order. */
  void stop() throws IOException, InterruptedException;

  /** Ends it as abruptly as that can be done. */
  void kill() throws IOException;

  /** Has the node say what its threads do. */
  void printThreads() throws IOException;

  @Override
  void close();
}
