package io.vicinal.spark.table.definition;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Expiry;
import io.vicinal.api.PrimaryKey;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.TableSettings;
import io.vicinal.spark.connection.PositionOptions;
import io.vicinal.spark.connection.Spelling;
import io.vicinal.spark.connection.TableOption;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The options that this connector does not read. Those with which other formats change what a write
 * does are refused, and all others are warned of, once. Thread safe.
 */
public final class ForeignOptions {
  private static final Logger logger = LoggerFactory.getLogger(ForeignOptions.class);

  /** What Spark reads or sets itself. */
  private static final Pattern OF_SPARK =
      Pattern.compile(
          "(?i)__.*|paths|comment|checkpointLocation|queryName|defaultDatabase|"
              + "(starting|ending)BoundInclusive|deduplicationMode|computeUpdates");

  /** What Hadoop may read, where there is a path. */
  private static final Pattern OF_HADOOP =
      Pattern.compile("(?i)(fs|dfs|hadoop|io|ipc|google)\\..*");

  private static final String UPSERTS =
      "leave it out: a write that is repeated replaces its own records";
  private static final String BY_CONDITION = "use the option replaceWhere to replace some records";

  /** By name in lower case without hyphens: what to do instead. */
  private static final Map<String, String> REFUSED =
      Map.of(
          "txnappid",
          UPSERTS,
          "txnversion",
          UPSERTS,
          "partitionoverwritemode",
          "partitions are not overwritten dynamically, " + BY_CONDITION,
          "overwritemode",
          "partitions are not overwritten dynamically, " + BY_CONDITION,
          "replaceon",
          BY_CONDITION,
          "replaceusing",
          BY_CONDITION,
          "datachange",
          "every write shows among the changes of a table, use the procedure compact",
          "branch",
          "a table has no branches");

  /** Those of them with the values that ask for what a write does anyway. */
  private static final Set<String> HONOURED =
      Set.of("partitionoverwritemode=static", "overwritemode=static", "datachange=true");

  private final String owner;
  private final Set<String> warned = ConcurrentHashMap.newKeySet();

  /** For the options of a catalog or of a table, as in {@code "table vec.glosses"}. */
  public ForeignOptions(String owner) {
    this.owner = owner;
  }

  /** Warns of the names that nothing reads. Values are never logged: one may be a key. */
  public void warn(CaseInsensitiveStringMap options) {
    for (String name : options.asCaseSensitiveMap().keySet()) {
      if (!isKnown(name) && warned.add(name)) {
        logger.warn(
            "{}: option '{}' is unknown and has no effect; the nearest known one is '{}'",
            Printable.of(owner),
            Printable.of(name),
            nearest(name));
      }
    }
  }

  /** Warns of options of time travel and of start positions, which mean nothing to a write. */
  public void warnInWrite(CaseInsensitiveStringMap options) {
    for (String name : PositionOptions.in(options).names()) {
      if (warned.add(name)) {
        logger.warn(
            "{}: option '{}' is for reads, and has no effect on a write",
            Printable.of(owner),
            Printable.of(name));
      }
    }
  }

  /**
   * Refuses what a write must not ignore.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION}, with what to do instead
   */
  public static void refuseInWrite(CaseInsensitiveStringMap options) {
    options
        .asCaseSensitiveMap()
        .forEach((name, value) -> {
          String remedy = REFUSED.get(plain(name));
          if (remedy != null && !HONOURED.contains(plain(name + "=" + value))) {
            throw refusal(name, value, remedy);
          }
        });
  }

  /**
   * Refuses a time to live for a directory, whose records nothing would delete.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION}
   */
  public static void refuseExpiry(CaseInsensitiveStringMap options) {
    for (String name : List.of(Expiry.COLUMN, Expiry.AFTER)) {
      if (options.containsKey(name)) {
        throw refusal(
            name,
            Printable.of(options.get(name)),
            "a directory does not expire: leave the old rows out, or write to a collection");
      }
    }
  }

  /** The error for an option that cannot be honoured. */
  public static VicinalException refusal(String name, String value, String remedy) {
    return new VicinalException(
        ErrorCode.INVALID_CONFIGURATION,
        "option '%s' is '%s', which this write cannot honour; %s".formatted(name, value, remedy));
  }

  private static boolean isKnown(String name) {
    return TableOption.isOption(name)
        || TableProperties.isDefining(name)
        || TableSettings.isSetting(name)
        || REFUSED.containsKey(plain(name))
        || PositionOptions.isOption(name)
        || OF_SPARK.matcher(name).matches()
        || OF_HADOOP.matcher(name).matches();
  }

  private static String nearest(String name) {
    return Stream.concat(
            Arrays.stream(TableOption.values()).map(TableOption::key),
            Stream.of(TableProperties.SHARDS, PrimaryKey.PROPERTY))
        .min(Comparator.comparingInt(known -> Spelling.distance(plain(name), plain(known))))
        .orElseThrow();
  }

  private static String plain(String name) {
    return name.toLowerCase(Locale.ROOT).replace("-", "");
  }

  /** Whether Hadoop may read an option, where there is a path. */
  public static boolean isOfHadoop(String name) {
    return OF_HADOOP.matcher(name).matches();
  }
}
