package io.vicinal.flink.table;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ReadableConfig;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.table.api.ValidationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Options that have an effect only while another one, their mode, has a certain value. */
record DependentOptions<T>(ConfigOption<T> mode, T value, List<ConfigOption<?>> dependents) {
  private static final Logger LOG = LoggerFactory.getLogger(DependentOptions.class);

  static final DependentOptions<?> OF_TRANSACTIONS =
      new DependentOptions<>(
          VicinalTableOptions.DELIVERY_GUARANTEE,
          DeliveryGuarantee.EXACTLY_ONCE,
          List.of(
              VicinalTableOptions.TRANSACTIONAL_ID,
              VicinalTableOptions.TRANSACTION_TIMEOUT,
              VicinalTableOptions.TRANSACTION_BYTES));

  static final DependentOptions<?> OF_DEAD_LETTERS =
      new DependentOptions<>(
          VicinalTableOptions.INVALID_RECORDS,
          VicinalTableOptions.InvalidRecords.DEAD_LETTER,
          List.of(VicinalTableOptions.DEAD_LETTER_PATH));

  static final DependentOptions<?> OF_VERSIONED_DELETES =
      new DependentOptions<>(
          VicinalTableOptions.VERSIONED_DELETES,
          true,
          List.of(VicinalTableOptions.VERSIONED_UPDATES));

  static final DependentOptions<?> OF_CHANGELOGS =
      new DependentOptions<>(
          ScanOptions.MODE, ScanOptions.Mode.CHANGELOG, List.of(ScanOptions.STARTUP_MODE));

  /**
   * Refuses them where the mode is not set: it was forgotten. Where it is set to something else,
   * only warns, for that may be the work of a hint, which cannot remove the table's options.
   */
  void check(ReadableConfig options) {
    Optional<T> chosen = options.getOptional(mode);
    if (chosen.equals(Optional.of(value))) {
      return;
    }
    for (ConfigOption<?> dependent : dependents) {
      if (options.getOptional(dependent).isEmpty()) {
        continue;
      }
      String idle = "'%s' has no effect without %s".formatted(dependent.key(), setting(value));
      if (chosen.isEmpty()) {
        throw new ValidationException(
            "%s; expected that option, too, or %s if this is meant"
                .formatted(idle, setting(mode.defaultValue())));
      }
      LOG.warn("{}; the statement has {}", idle, setting(chosen.get()));
    }
  }

  private String setting(T choice) {
    return "'%s' = '%s'".formatted(mode.key(), String.valueOf(choice).toLowerCase(Locale.ROOT));
  }
}
