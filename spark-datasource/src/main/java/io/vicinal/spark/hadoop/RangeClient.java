package io.vicinal.spark.hadoop;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.concurrent.Semaphore;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;

/**
 * Holds what the reads by range of one file system share in this JVM.
 *
 * <p>S3A gets a client of its own. Its pool of connections then serves nobody else, and it can have
 * the classic stream, which fetches only what is asked for. From Hadoop 3.4.3 on, the default is a
 * stream for Parquet that reads ahead, and a file that is opened cannot choose.
 *
 * @param own the client to use in place of the shared one
 * @param requests the reads that may still begin: S3A fails one that waits long for a connection
 */
record RangeClient(Optional<FileSystem> own, Semaphore requests) {
  private static final String S3A_STREAM = "fs.s3a.input.stream.type";
  private static final String S3A_CONNECTIONS = "fs.s3a.connection.maximum";

  /** Each caller then has a client of its own already, and a second would never be closed. */
  private static final String S3A_UNCACHED = "fs.s3a.impl.disable.cache";

  private static final int USUAL_REQUESTS = 64;

  /** By Hadoop's client, of which each user has another. Guarded by the class. */
  private static final Map<FileSystem, RangeClient> KNOWN = new WeakHashMap<>();

  static synchronized RangeClient of(FileSystem shared) throws IOException {
    RangeClient client = KNOWN.get(shared);
    if (client == null) {
      client =
          "s3a".equals(shared.getUri().getScheme())
                  && !shared.getConf().getBoolean(S3A_UNCACHED, false)
              ? ofS3a(shared)
              : new RangeClient(Optional.empty(), new Semaphore(USUAL_REQUESTS));
      KNOWN.put(shared, client);
    }
    return client;
  }

  /** Hadoop closes it with the user's other clients. */
  private static RangeClient ofS3a(FileSystem shared) throws IOException {
    Configuration settings = new Configuration(shared.getConf());
    settings.setIfUnset(S3A_STREAM, "classic");
    return new RangeClient(
        Optional.of(FileSystem.newInstance(shared.getUri(), settings)),
        new Semaphore(Math.max(1, settings.getInt(S3A_CONNECTIONS, USUAL_REQUESTS))));
  }
}
