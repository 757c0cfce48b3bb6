package io.vicinal.spark.read;

import java.util.Optional;
import org.apache.spark.sql.connector.read.Scan;

/** Reads a shared collection from its object store, so that its nodes send no records. */
public interface VersionReader {
  /**
   * The same read of a version with every acknowledged write; empty if only the nodes can answer
   * it. The first call waits for the nodes to publish that version.
   */
  Optional<Scan> scan(VicinalScan records);
}
