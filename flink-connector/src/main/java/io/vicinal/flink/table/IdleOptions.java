package io.vicinal.flink.table;

import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.ChunkingProperties;
import io.vicinal.api.internal.rules.TableSettings;
import io.vicinal.api.internal.rules.TombstoneRules;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns of table options that are accepted, and have no effect. */
final class IdleOptions {
  private static final Logger LOG = LoggerFactory.getLogger(IdleOptions.class);
  private static final String VERSION_FIELD = VicinalTableOptions.VERSION_FIELD.key();
  private static final Pattern MEANINGFUL =
      Pattern.compile("comment|embedding\\..+\\.model|vicinal\\.embedding\\..+\\.(source|mode)");

  private IdleOptions() {}

  /** Checks an option that DDL stores as a property: it may be a typo, or another system's. */
  static void checkStored(String option) {
    if (option.equals(VERSION_FIELD)) {
      warn(option, "a version column can only be declared when the table is created");
    } else if (TableProperties.isForeign(option) && !isMeaningful(option)) {
      warn(
          option,
          ("it is only stored as a property; write '%s%s' if that is meant. A table is configured"
                  + " by 'shards', 'primary-key', 'version-field' and 'vector.<column>.*'")
              .formatted(TableProperties.PREFIX, option));
    }
  }

  /** Compares the options of a table, hints included, with the collection that exists. */
  static void check(Map<String, String> options, CollectionSchema schema) {
    Map<String, String> stored = schema.layout().properties();
    options.forEach((option, value) -> {
      if (TableProperties.property(option)
          .filter(name -> !value.equals(stored.get(name)))
          .isPresent()) {
        warn(option, "only ALTER TABLE in the catalog changes the properties of a collection");
      }
    });
    String version = options.getOrDefault(VERSION_FIELD, stored.get(VERSION_FIELD));
    if (version != null && !schema.versionField().equals(Optional.of(version))) {
      warn(
          VERSION_FIELD,
          "the collection's version column is %s, not '%s'. Copy it into a new table"
              .formatted(
                  schema.versionField().map(name -> "'" + name + "'").orElse("none"), version));
    }
  }

  /** Checks the chunking of a new collection, which stores wrong settings too. */
  static void checkChunking(CollectionSchema schema) {
    try {
      Optional<Chunking> unused = Chunking.in(schema);
    } catch (VicinalException e) {
      warn(ChunkingProperties.TEXT, String.valueOf(e.getMessage()));
    }
  }

  private static void warn(String option, String reason) {
    LOG.warn("Option '{}' has no effect: {}", Printable.of(option), Printable.of(reason));
  }

  private static boolean isMeaningful(String property) {
    return MEANINGFUL.matcher(property).matches()
        || TableSettings.isSetting(property)
        || property.equals(TombstoneRules.PROPERTY);
  }
}
