package io.vicinal.flink;

import org.apache.flink.configuration.Configuration;
import org.apache.flink.runtime.testutils.MiniClusterResourceConfiguration;
import org.apache.flink.test.junit5.MiniClusterExtension;

/**
 * The Flink that jobs of tests run in. An environment knows it only if it is made in a test or its
 * {@code @BeforeEach}: one that a field's initializer makes starts another Flink for each job.
 */
public final class SmallCluster {
  private SmallCluster() {}

  /** One task manager with two slots. */
  public static MiniClusterExtension create() {
    return create(new Configuration());
  }

  /** The same with options that Flink takes only from its cluster, and not from a job. */
  static MiniClusterExtension create(Configuration options) {
    return new MiniClusterExtension(
        new MiniClusterResourceConfiguration.Builder()
            .setConfiguration(options)
            .setNumberTaskManagers(1)
            .setNumberSlotsPerTaskManager(2)
            .build());
  }
}
