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
          .withDescription("What is read: one snapshot, or the changelog, which never ends.");

  static final ConfigOption<String> SNAPSHOT =
      ConfigOptions.key("scan.snapshot")
          .stringType()
          .noDefaultValue()
          .withDescription(
              "The snapshot, by name, moment or sequence number; unless set, the job makes one.");

  static final ConfigOption<StartupMode> STARTUP_MODE =
      ConfigOptions.key("scan.startup.mode")
          .enumType(StartupMode.class)
          .defaultValue(StartupMode.INITIAL)
          .withDescription(
              "How a changelog without state begins: with all records (initial) or none (latest).");

  static final ConfigOption<Duration> POLL_INTERVAL =
      ConfigOptions.key("scan.poll-interval")
          .durationType()
          .defaultValue(VicinalSourceBuilder.DEFAULT_POLL_INTERVAL)
          .withDescription("How long a changelog that has read all waits before it asks for more.");

  static final ConfigOption<Duration> POSITION_RETENTION =
      ConfigOptions.key("scan.position-retention")
          .durationType()
          .defaultValue(VicinalSourceBuilder.DEFAULT_POSITION_RETENTION)
          .withDescription("When a snapshot that the source has made expires; at most 30 days.");

  static final ConfigOption<Duration> RETRY_TIMEOUT =
      ConfigOptions.key("scan.retry-timeout")
          .durationType()
          .defaultValue(Patience.DEFAULT.retryTimeout())
          .withDescription("How long to try again while the node is away, before the job fails.");

  static final ConfigOption<Duration> REQUEST_TIMEOUT =
      ConfigOptions.key("scan.request-timeout")
          .durationType()
          .defaultValue(Patience.DEFAULT.requestTimeout())
          .withDescription("After how much silence of the node the connection counts as broken.");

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
