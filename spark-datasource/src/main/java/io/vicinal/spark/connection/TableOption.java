package io.vicinal.spark.connection;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.jspecify.annotations.Nullable;

/**
 * Every option that this connector reads, under the name that users write. A catalog's options are
 * {@code spark.sql.catalog.NAME.OPTION}; tables in it inherit them, and a read or a write may
 * override them. Case is ignored and hyphens may be left out, so that {@code onError}, in the style
 * of Spark's own options, is {@code on-error}.
 */
public enum TableOption {
  /** Where the node listens. */
  URI("uri", null),
  /** Sent with every request. */
  API_KEY("api-key", null),
  /** A file on the driver with that key, which then is in no setting and on no command line. */
  API_KEY_FILE("api-key-file", null),
  /** The collection, where no catalog names it. */
  COLLECTION("collection", null),
  /** The directory of segments that is read or written in the place of a collection. */
  PATH("path", null),
  /** Whether sparse fields are columns; as a property of their collection says unless set. */
  SPARSE_VECTORS("sparse-vectors", null),
  /** The longest time, in seconds, of a request, and of silence while an answer is owed. */
  REQUEST_TIMEOUT("request-timeout-seconds", "30"),
  /** How often a request is made to a node that is away, with pauses of up to ten seconds. */
  REQUEST_ATTEMPTS("request-attempts", "10"),
  /** Whether the append of a batch job is one transaction, or visible batch by batch. */
  WRITE_MODE("write-mode", "atomic"),
  /** The rows, in MiB, that a task gathers before it builds segments of them. */
  WRITE_BUFFER("write-buffer-megabytes", "128"),
  /** How many hours what a task has staged waits for the commit of its job. */
  WRITE_KEEP("write-keep-hours", "24"),
  /** The folder of the model with which tasks embed declared sources. */
  EMBED_MODEL("embed-model", null),
  /** Names the models that have made the vectors of the rows. */
  VECTOR_MODELS("vector-models", null),
  /** The most rows in a batch that is written. */
  WRITE_BATCH_ROWS("write-batch-rows", "2048"),
  /** The most batches that are written ahead of their acknowledgement, for each task. */
  WRITE_IN_FLIGHT("write-in-flight", "4"),
  /** Whether a row that cannot be written fails the job, is left out, or is kept elsewhere. */
  ON_ERROR("on-error", "fail"),
  /** The folder in which such rows are kept. */
  DEAD_LETTER_PATH("dead-letter-path", null),

  /** Whether a stream fails or warns if its collection lacks epochs that it has committed. */
  ON_REPLACED_COLLECTION("on-replaced-collection", "auto"),
  /** Whether a write adds those of its columns that the table lacks. */
  MERGE_SCHEMA("merge-schema", "false"),
  /** Whether saveAsTable in mode overwrite replaces the columns of the table, too. */
  OVERWRITE_SCHEMA("overwrite-schema", null),
  /** The condition, in SQL, of the records that an overwrite replaces. */
  REPLACE_WHERE("replace-where", null),
  /** Whether an append of chunks also deletes the other chunks of their documents. */
  REPLACE_DOCUMENTS("replace-documents", "false"),
  /** Whether the rows of a write are shuffled, so that each task has those of one shard. */
  DISTRIBUTION_MODE("distribution-mode", "none"),
  /** How many tasks the rows of a write are shuffled to; one for each slot unless set. */
  WRITE_TASKS("write-tasks", null),
  /** How many threads of a task build a segment; the processors of the task unless set. */
  WRITE_THREADS("write-threads", null),
  /** From so many MiB of rows on, a directory gets segments that are read by range. */
  LARGE_DIRECTORY("large-directory-megabytes", "256"),

  /** The size in MiB of a directory's segments, unless memory limits it. */
  SEGMENT_SIZE("segment-megabytes", "2048"),
  /** The version of the inverted files of a directory, which remembers it. */
  IVF_VERSION("ivf-version", null),
  /** The heap, in MiB, of the segments of directories that an executor keeps open. */
  SEGMENT_CACHE("segment-cache-megabytes", null),
  /** The nodes' store as a path of Hadoop, from which executors then read shared collections. */
  SHARED_LOCATION("shared-location", null),
  /** Whether executors upload the segments of shared collections to that store themselves. */
  SHARED_UPLOADS("shared-uploads", "false"),
  /** For how many hours the store keeps the version of a shared collection that a query reads. */
  SHARED_KEEP("shared-keep-hours", "6"),
  /** How many hours a directory keeps a version after the next was written; it remembers that. */
  KEEP_VERSIONS("keep-versions-hours", null),
  /** Where a streaming read begins: with all records, with new changes, or after a snapshot. */
  STREAM_START("stream-start", "all"),
  /** About the most rows in a micro-batch of a streaming read. */
  STREAM_MAX_ROWS("stream-max-rows", null),
  /** How many hours the position of a streaming read is kept. */
  STREAM_KEEP("stream-keep-hours", "168"),
  /** Whether a stream of a table, which cannot show deletes, fails at them or goes on. */
  STREAM_DELETES("stream-deletes", "fail"),
  /** The most queries that a k-NN join sends at a time. */
  NEAREST_BATCH_ROWS("nearest-batch-rows", "256"),
  /** Whether ORDER BY a distance with a LIMIT is a search, and one that may miss neighbours. */
  ORDER_BY_SEARCH("order-by-search", "exact"),
  /**
   * How many tasks of a k-NN join probe each node; one for each partition of queries unless set.
   */
  NEAREST_STREAMS("nearest-streams", null),
  /** One of so many queries of a k-NN join is searched for exactly too, to measure the recall. */
  NEAREST_AUDIT("nearest-audit-every", null),
  /** In place of an {@code ef}: the share of the true neighbours that a k-NN join is to find. */
  NEAREST_RECALL("recall-target", null),
  /** The {@code ef} of the index search of a k-NN join; the field's own unless set. */
  NEAREST_EF("ef", null);

  private final String key;
  private final @Nullable String fallback;

  TableOption(String key, @Nullable String fallback) {
    this.key = key;
    this.fallback = fallback;
  }

  public String key() {
    return key;
  }

  /** What holds if the option is not set. */
  public Optional<String> fallback() {
    return Optional.ofNullable(fallback);
  }

  /** The value set, or the fallback. */
  public Optional<String> find(CaseInsensitiveStringMap options) {
    List<String> set =
        spellings().stream().map(options::get).filter(Objects::nonNull).distinct().toList();
    if (set.size() > 1) {
      throw invalid("option '" + key + "' is set with and without hyphens; expected one value");
    }
    return set.stream().findFirst().or(this::fallback);
  }

  /**
   * Whether the value is {@code true}.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION} if it is no truth value
   */
  public boolean isTrue(CaseInsensitiveStringMap options) {
    return find(options).isPresent() && choose(options, List.of("false", "true")).equals("true");
  }

  /** Whether a name is this option's, however it is spelled. */
  public boolean isNamed(String name) {
    return spellings().stream().anyMatch(name::equalsIgnoreCase);
  }

  /** Whether a name is that of any option. */
  public static boolean isOption(String name) {
    return Arrays.stream(values()).anyMatch(option -> option.isNamed(name));
  }

  private List<String> spellings() {
    return List.of(key, key.replace("-", ""));
  }

  /** The options of a table with those of a read or a write, which win however they are spelled. */
  public static CaseInsensitiveStringMap merge(
      CaseInsensitiveStringMap defaults, CaseInsensitiveStringMap overriding) {
    Map<String, String> all = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    all.putAll(defaults.asCaseSensitiveMap());
    for (TableOption option : values()) {
      if (option.spellings().stream().anyMatch(overriding::containsKey)) {
        option.spellings().forEach(all::remove);
      }
    }
    if (API_KEY.find(overriding).or(() -> API_KEY_FILE.find(overriding)).isPresent()) {
      all.keySet().removeIf(name -> API_KEY.isNamed(name) || API_KEY_FILE.isNamed(name));
    }
    all.putAll(overriding.asCaseSensitiveMap());
    return new CaseInsensitiveStringMap(all);
  }

  /**
   * The value set.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION} if there is none
   */
  public String require(CaseInsensitiveStringMap options, String example) {
    return find(options)
        .orElseThrow(
            () -> invalid("option '" + key + "' is missing; expected it as in '" + example + "'"));
  }

  /**
   * The value as a number, if there is one.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION} if it is none from 1 to most
   */
  public Optional<Integer> findPositive(CaseInsensitiveStringMap options, int most) {
    return findBetween(options, 1, most);
  }

  /** As {@link #findPositive}, from another number on. */
  public Optional<Integer> findBetween(CaseInsensitiveStringMap options, int least, int most) {
    return find(options).map(text -> between(text, least, most));
  }

  /**
   * The value as a fraction, if there is one.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION} if it is no number
   */
  public Optional<Double> findNumber(CaseInsensitiveStringMap options) {
    try {
      return find(options).map(Double::valueOf);
    } catch (NumberFormatException e) {
      throw invalid("option '" + key + "' is '" + options.get(key) + "'; expected a number", e);
    }
  }

  /**
   * The value, in lower case.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION} if it is none of the choices
   */
  public String choose(CaseInsensitiveStringMap options, List<String> choices) {
    String text = require(options, choices.get(0));
    String choice = text.trim().toLowerCase(Locale.ROOT);
    if (!choices.contains(choice)) {
      throw invalid("option '" + key + "' is '" + text + "'; expected one of " + choices);
    }
    return choice;
  }

  private int between(String text, int least, int most) {
    try {
      int value = Integer.parseInt(text.trim());
      if (value >= least && value <= most) {
        return value;
      }
    } catch (NumberFormatException e) {
      throw invalid(expected(text, least, most), e);
    }
    throw invalid(expected(text, least, most));
  }

  private String expected(String text, int least, int most) {
    return "option '"
        + key
        + "' is '"
        + text
        + "'; expected a whole number from "
        + least
        + " to "
        + most;
  }

  private static VicinalException invalid(String message) {
    return new VicinalException(ErrorCode.INVALID_CONFIGURATION, message);
  }

  private static VicinalException invalid(String message, NumberFormatException cause) {
    return new VicinalException(ErrorCode.INVALID_CONFIGURATION, message, cause);
  }
}
