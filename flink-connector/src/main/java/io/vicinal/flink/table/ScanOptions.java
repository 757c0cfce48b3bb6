package io.vicinal.flink.table;

import io.vicinal.flink.connection.Patience;
import io.vicinal.flink.source.StartupMode;
import io.vicinal.flink.source.VicinalSourceBuilder;
import java.time.Duration;
import java.util.List;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.table.factories.FactoryUtil;

/** The options by which a table is read. */
final class ScanOptions {
  static final ConfigOption<Mode> MODE =
      ConfigOptions.key("scan.mode")
          .enumType(Mode.class)
          .defaultValue(Mode.SNAPSHOT)
          .withDescription("What to read: a bounded snapshot or the unbounded changelog.");

  static final ConfigOption<String> SNAPSHOT =
      ConfigOptions.key("scan.snapshot")
          .stringType()
          .noDefaultValue()
          .withDescription(
              "The snapshot to read, given by name, timestamp or sequence number. By default, the"
                  + " job takes a new snapshot.");

  static final ConfigOption<StartupMode> STARTUP_MODE =
      ConfigOptions.key("scan.startup.mode")
          .enumType(StartupMode.class)
          .defaultValue(StartupMode.INITIAL)
          .withDescription(
              "Where a new changelog starts. With initial, the source first reads all existing"
                  + " records. With latest, it reads only new changes.");

  static final ConfigOption<Duration> POLL_INTERVAL =
      ConfigOptions.key("scan.poll-interval")
          .durationType()
          .defaultValue(VicinalSourceBuilder.DEFAULT_POLL_INTERVAL)
          .withDescription(
              "How often the source polls for new changes once it has caught up with the"
                  + " changelog.");

  static final ConfigOption<Duration> POSITION_RETENTION =
      ConfigOptions.key("scan.position-retention")
          .durationType()
          .defaultValue(VicinalSourceBuilder.DEFAULT_POSITION_RETENTION)
          .withDescription("How long the snapshots taken by the source are kept; at most 30 days.");

  static final ConfigOption<Duration> RETRY_TIMEOUT =
      ConfigOptions.key("scan.retry-timeout")
          .durationType()
          .defaultValue(Patience.DEFAULT.retryTimeout())
          .withDescription("How long to retry while the node is unavailable before the job fails.");

  static final ConfigOption<Duration> REQUEST_TIMEOUT =
      ConfigOptions.key("scan.request-timeout")
          .durationType()
          .defaultValue(Patience.DEFAULT.requestTimeout())
          .withDescription("How long to wait for a response before reconnecting.");

  static final ConfigOption<Integer> PARALLELISM = FactoryUtil.SOURCE_PARALLELISM;

  static final List<ConfigOption<?>> ALL =
      List.of(
          MODE,
          SNAPSHOT,
          STARTUP_MODE,
          POLL_INTERVAL,
          POSITION_RETENTION,
          RETRY_TIMEOUT,
          REQUEST_TIMEOUT,
          PARALLELISM);

  private ScanOptions() {}

  /** What is read. */
  enum Mode {
    SNAPSHOT,
    CHANGELOG
  }
}
