package io.vicinal.spark.directory;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.core.bulk.TemporaryFolder;
import io.vicinal.core.remote.RangeCache;
import org.apache.spark.SparkEnv;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Holds the {@link RangeCache} of this JVM, which is opened at its first use. Thread safe. */
final class ExecutorRanges {
  /** A setting of the application, since the tasks of all sessions share the cache. */
  private static final String MEGABYTES = "spark.vicinal.rangeCacheMegabytes";

  private static final String USUAL_MEGABYTES = "2048";
  private static final Logger logger = LoggerFactory.getLogger(ExecutorRanges.class);

  private static @Nullable RangeCache cache;

  private ExecutorRanges() {}

  static synchronized RangeCache cache() {
    if (cache == null) {
      cache = open(capacity());
    }
    return cache;
  }

  /** The size of the cache in bytes. */
  static long capacity() {
    return bytes(SparkEnv.get().conf().get(MEGABYTES, USUAL_MEGABYTES));
  }

  private static long bytes(String megabytes) {
    if (!megabytes.matches("[1-9]\\d{0,5}")) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          "%s is '%s'; expected a whole number from 1 to 999999"
              .formatted(MEGABYTES, Printable.of(megabytes)));
    }
    return Long.parseLong(megabytes) << 20;
  }

  /** The files are deleted while they are open, so even a killed executor leaves nothing. */
  private static RangeCache open(long bytes) {
    TemporaryFolder folder = TemporaryFolder.create();
    try {
      return RangeCache.open(folder.path(), bytes);
    } finally {
      try {
        folder.close();
      } catch (VicinalException e) {
        logger.warn("the cache in {} stays after this process has ended", folder.path(), e);
      }
    }
  }
}
