package io.vicinal.spark.connection;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.spark.interop.Conversions;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.util.DateTimeUtils;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.apache.spark.unsafe.types.UTF8String;

/**
 * Reads the options that say which state of a table is read, or where a read of changes begins and
 * ends. Spark and other formats have many names for them. A read that ignored one would return
 * wrong rows, so each is either applied or refused with what to write instead. Immutable.
 */
public final class PositionOptions {
  /** Spark's option for a snapshot or a version. */
  public static final String VERSION_AS_OF = "versionAsOf";

  private static final String OF_CHANGES =
      "read the changes between two snapshots with vicinal_changes(TABLE, FROM, TO)";

  private final List<Given> given;

  /** What an option asks for. The names are in lower case, and without separators. */
  private enum Kind {
    VERSION("versionasof"),
    TIMESTAMP("timestampasof"),
    /** Time travel in Iceberg, Hudi and Paimon. */
    OTHER_STATE(
        "snapshotid|tag|branch|asoftimestamp|asofinstant"
            + "|scan(snapshotid|tagname|version|timestamp(millis)?)"),
    /** The bounds that Spark itself applies to {@code read.changes}. */
    START("starting(version|timestamp)"),
    END("ending(version|timestamp)"),
    /** The bounds of Iceberg, Kafka, Kinesis and Hudi. */
    OTHER_START(
        "start(snapshotid|timestamp)|streamfrom(timestamp|snapshot)|startingoffsets(bytimestamp)?"
            + "|(starting|initial)position|hoodiedatasourcereadbegininstanttime"),
    OTHER_END(
        "end(snapshotid|timestamp)|endingoffsets(bytimestamp)?|hoodiedatasourcereadendinstanttime"),
    /** Delta's switch from the rows of a table to its changes. */
    CHANGE_FEED("readchange(feed|data)");

    private final Pattern names;

    Kind(String names) {
      this.names = Pattern.compile(names);
    }

    static Optional<Kind> of(String option) {
      String plain = option.toLowerCase(Locale.ROOT).replaceAll("[-_.]", "");
      return Stream.of(values()).filter(kind -> kind.names.matcher(plain).matches()).findFirst();
    }
  }

  private record Given(Kind kind, String name, String value) {
    boolean isAsOf() {
      return kind == Kind.VERSION || kind == Kind.TIMESTAMP;
    }

    boolean isStart() {
      return kind == Kind.START || kind == Kind.OTHER_START;
    }

    /** Whether it asks for what a read does without it. */
    boolean isDefault() {
      return switch (kind) {
        case OTHER_STATE -> name.equalsIgnoreCase("branch") && value.equals("main");
        case END, OTHER_END -> value.equalsIgnoreCase("latest");
        case CHANGE_FEED -> value.equalsIgnoreCase("false");
        case VERSION, TIMESTAMP, START, OTHER_START -> false;
      };
    }

    /** The value of {@code stream-start} that is closest to this start. */
    String asStreamStart() {
      if (value.matches("(?i)0|earliest|trim_horizon")) {
        return "all";
      } else if (value.equalsIgnoreCase("latest")) {
        return "new";
      }
      return name.equalsIgnoreCase("startingVersion") ? "@" + value : "@SNAPSHOT";
    }

    VicinalException refusal(String read, String remedy) {
      return new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          "Cannot apply the option '%s' = '%s' to %s; %s"
              .formatted(Printable.of(name), Printable.of(value), read, Printable.of(remedy)));
    }
  }

  private PositionOptions(List<Given> given) {
    this.given = given;
  }

  /** Those among the options of a read. */
  public static PositionOptions in(CaseInsensitiveStringMap options) {
    List<Given> given = new ArrayList<>();
    new TreeMap<>(options.asCaseSensitiveMap())
        .forEach((name, value) ->
            Kind.of(name)
                .filter(kind -> value != null)
                .ifPresent(kind -> given.add(new Given(kind, name, value.strip()))));
    return new PositionOptions(given.stream().filter(each -> !each.isDefault()).toList());
  }

  /**
   * The options of a table without {@code tag} and {@code branch}. Spark passes a table's
   * properties as options, and there these words are labels. A read still refuses them.
   */
  public static CaseInsensitiveStringMap withoutLabels(CaseInsensitiveStringMap ofTable) {
    Map<String, String> others = new HashMap<>(ofTable.asCaseSensitiveMap());
    others.keySet().removeIf(name -> name.matches("(?i)tag|branch"));
    return new CaseInsensitiveStringMap(others);
  }

  /** Some options, without those of a position. */
  public static CaseInsensitiveStringMap without(CaseInsensitiveStringMap options) {
    Map<String, String> others = new HashMap<>(options.asCaseSensitiveMap());
    others.keySet().removeIf(PositionOptions::isOption);
    return new CaseInsensitiveStringMap(others);
  }

  /** Whether a name is that of such an option. */
  public static boolean isOption(String name) {
    return Kind.of(name).isPresent();
  }

  /** Their names, as the user has spelled them. */
  public List<String> names() {
    return given.stream().map(Given::name).toList();
  }

  /**
   * The snapshot, sequence number or moment at which a collection is to be read, as a {@link
   * io.vicinal.api.SnapshotAddress} has it.
   */
  public Optional<String> asOf() {
    return travel().map(option -> option.kind == Kind.VERSION ? option.value : moment(option));
  }

  /** The version at which a directory is to be read. */
  public Optional<String> directoryVersion() {
    String remedy = "a directory is read at one of its versions, by the option 'versionAsOf'";
    refuse(option -> option.kind != Kind.VERSION, "a directory", option -> remedy);
    return travel().map(Given::value);
  }

  private Optional<Given> travel() {
    List<Given> all = given.stream().filter(Given::isAsOf).toList();
    if (all.size() > 1) {
      throw all.get(1).refusal("a read that has '" + all.get(0).name + "'", "keep one of the two");
    }
    return all.stream().findFirst();
  }

  /** As Spark reads the option for a catalog: in the session's time zone, unless it has one. */
  private static String moment(Given option) {
    ZoneId zone = DateTimeUtils.getZoneId(SQLConf.get().sessionLocalTimeZone());
    return Conversions.toJava(
            DateTimeUtils.stringToTimestamp(UTF8String.fromString(option.value), zone))
        .map(micros -> DateTimeUtils.microsToInstant((Long) micros).toString())
        .orElseThrow(
            () -> option.refusal("a read", "expected a time such as '2026-01-31 12:00:00'"));
  }

  /** The error for the option of {@link #asOf}, which is set. */
  public VicinalException refusalOfAsOf(String use, String remedy) {
    return travel().orElseThrow().refusal(use, remedy);
  }

  /** Refuses what a batch read of records does not apply. */
  public void checkBatch() {
    refuse(
        option -> !option.isAsOf(),
        "a batch read of a table",
        option ->
            option.kind == Kind.OTHER_STATE
                ? "name a snapshot in 'versionAsOf', or a time in 'timestampAsOf'"
                : "leave it out to read the present records, or " + OF_CHANGES);
  }

  /** Refuses what the changes between two snapshots do not apply. Spark has applied its bounds. */
  public void checkChangeRange() {
    refuse(
        option -> !Set.of(Kind.START, Kind.END, Kind.CHANGE_FEED).contains(option.kind),
        "a read of changes",
        option -> OF_CHANGES);
  }

  /** Refuses all of them for a table that has only its present rows, such as a list of shards. */
  public void checkNone(String table) {
    refuse(
        option -> true, table, option -> "it has only its present rows, so leave the option out");
  }

  /** Refuses what a stream of a table's records does not apply, beyond {@link #checkStream}. */
  public void checkStreamOfRecords(String collection) {
    refuse(
        option -> option.kind == Kind.CHANGE_FEED,
        "a stream of a table",
        option -> "read the stream of the table '" + collection + ".changes'");
  }

  /** Refuses what no stream applies. */
  public void checkStream() {
    refuse(
        option -> option.kind == Kind.END || option.kind == Kind.OTHER_END,
        "a stream",
        option -> "a stream has no end, so " + OF_CHANGES);
    refuse(
        option -> option.isAsOf() || option.kind == Kind.OTHER_STATE,
        "a stream",
        option ->
            streamStartRemedy(option.kind == Kind.VERSION ? "@" + option.value : "@SNAPSHOT"));
  }

  /**
   * Refuses a start other than the one that a new stream takes. Formats differ in whether their
   * start includes the changes of the version that it names, so none is taken for another's.
   *
   * @param start the value of {@code stream-start}
   */
  public void checkStreamStart(String start) {
    refuse(
        option -> option.isStart() && !agree(option.asStreamStart(), start),
        "a stream",
        option -> streamStartRemedy(option.asStreamStart()));
  }

  private static boolean agree(String start, String other) {
    return start.startsWith("@") ? start.equals(other) : start.equalsIgnoreCase(other);
  }

  private static String streamStartRemedy(String start) {
    return "replace it with the option '%s' = '%s'".formatted(TableOption.STREAM_START.key(), start)
        + (start.startsWith("@") ? ", which reads the changes after that snapshot" : "");
  }

  private void refuse(Predicate<Given> isRefused, String read, Function<Given, String> remedy) {
    for (Given option : given) {
      if (isRefused.test(option)) {
        throw option.refusal(read, remedy.apply(option));
      }
    }
  }
}
