package io.vicinal.server.config;

import io.vicinal.cluster.collection.RetentionPolicy;
import io.vicinal.cluster.raft.LogMember;
import io.vicinal.core.encryption.KeyReference;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * How the text of an option becomes a value.
 *
 * @param expected what a legal text looks like, for messages and documentation
 * @param parse the value of a text, or empty if it is not legal
 * @param shown what messages say about a text that is not legal
 */
public record ValueType<T>(
    String expected, Function<String, Optional<T>> parse, UnaryOperator<String> shown) {
  private static final Pattern MEASURE = Pattern.compile("(\\d{1,18}) ?([A-Za-z]*)");
  private static final Pattern PREFIX = Pattern.compile("[\\w=-][\\w.=-]*");

  /** A type whose texts are no secrets. */
  ValueType(String expected, Function<String, Optional<T>> parse) {
    this(expected, parse, text -> "'" + text + "'");
  }

  /** Where a key is, or nothing. Whoever puts the key itself there does not find it in the log. */
  static ValueType<Optional<KeyReference>> keyReference() {
    return new ValueType<>(
        KeyReference.EXPECTED,
        text ->
            Optional.of(KeyReference.parse(text))
                .filter(reference -> text.isEmpty() || reference.isPresent()),
        text -> "something else, which is not shown");
  }

  /**
   * A bucket of one cloud and a prefix, or nothing.
   *
   * @param form what such a bucket looks like, for messages
   */
  static ValueType<Optional<LakeLocation>> bucket(Bucket.Cloud cloud, String form) {
    return new ValueType<>(
        form + " or " + form + "/PREFIX, of letters, digits, '_', '.', '=' and '-'",
        text ->
            Optional.of(
                    LakeLocation.parse(text)
                        .filter(found -> found.bucket().map(Bucket::cloud).orElse(null) == cloud)
                        .filter(found -> found.path().stream().allMatch(PREFIX.asMatchPredicate())))
                .filter(found -> text.isEmpty() || found.isPresent()),
        ValueType::shownUri);
  }

  /** A location in a bucket or a file system, or nothing. */
  static ValueType<Optional<LakeLocation>> location() {
    return new ValueType<>(
        LakeLocation.EXPECTED,
        text ->
            Optional.of(LakeLocation.parse(text))
                .filter(found -> text.isEmpty() || found.isPresent()),
        ValueType::shownUri);
  }

  /** Locations in buckets and file systems, or none. */
  static ValueType<List<LakeLocation>> locations() {
    return new ValueType<>(
        "a comma-separated list of " + LakeLocation.EXPECTED,
        text -> {
          List<Optional<LakeLocation>> all =
              Arrays.stream(text.split(",", -1))
                  .map(String::strip)
                  .map(LakeLocation::parse)
                  .toList();
          return text.isBlank() || all.stream().allMatch(Optional::isPresent)
              ? Optional.of(all.stream().flatMap(Optional::stream).toList())
              : Optional.empty();
        },
        ValueType::shownUri);
  }

  /** The address of a service, or nothing. A wrong one is not shown if it may have credentials. */
  static ValueType<Optional<URI>> endpoint() {
    String pattern =
        "https?://([A-Za-z0-9][A-Za-z0-9.-]*|\\[[0-9a-fA-F:]+])(:\\d{1,5})?(/[\\w.-]+)*/?";
    return new ValueType<>(
        "an address such as https://s3.example.com:9000, without credentials",
        text -> {
          try {
            Optional<URI> uri =
                text.matches(pattern) ? Optional.of(new URI(text)) : Optional.empty();
            return Optional.of(uri).filter(found -> text.isEmpty() || found.isPresent());
          } catch (URISyntaxException e) {
            return Optional.empty();
          }
        },
        ValueType::shownUri);
  }

  private static String shownUri(String text) {
    return Secrets.mayBeIn(text) ? "something else, which is not shown" : "'" + text + "'";
  }

  /** Letters, digits, '_', '.' and '-', or nothing. */
  static ValueType<String> word() {
    return new ValueType<>(
        "up to 64 letters, digits, '_', '.' and '-'",
        text -> Optional.of(text).filter(each -> each.matches("[A-Za-z0-9_.-]{0,64}")));
  }

  /** The nodes of a cluster, or none. */
  static ValueType<List<LogMember>> members() {
    return new ValueType<>(MemberList.EXPECTED, MemberList::parse);
  }

  /** A path, or nothing. */
  static ValueType<Optional<Path>> optionalPath() {
    return new ValueType<>(
        "a path, or nothing",
        text ->
            Optional.of(path().parse().apply(text))
                .filter(path -> text.isEmpty() || path.isPresent()));
  }

  /** The path of a file with keys, or nothing. A key in its place is refused, and not shown. */
  static ValueType<Optional<Path>> keyFile() {
    return new ValueType<>(
        "the path of a file, or nothing",
        text -> Secrets.hasCloudKey(text) ? Optional.empty() : optionalPath().parse().apply(text),
        text -> "something else, which is not shown");
  }

  /** A port, or 0 for any free one. */
  static ValueType<Integer> port() {
    return integer(0, 65_535, "a port from 0 to 65535, where 0 means any free one");
  }

  /** Fewer than three could not tell what one of them had acknowledged that lost its disk. */
  static ValueType<Integer> replicas() {
    ValueType<Integer> some = integer(3, 99);
    return new ValueType<>(
        "0, or " + some.expected(),
        text -> text.equals("0") ? Optional.of(0) : some.parse().apply(text));
  }

  static ValueType<Integer> integer(int least, int most) {
    return integer(least, most, "a whole number from " + least + " to " + most);
  }

  private static ValueType<Integer> integer(int least, int most, String expected) {
    return new ValueType<>(
        expected,
        text ->
            text.matches("\\d{1,9}")
                ? Optional.of(Integer.parseInt(text)).filter(n -> n >= least && n <= most)
                : Optional.empty());
  }

  /** A number of bytes, at least one. */
  static ValueType<Long> size() {
    return new ValueType<>(
        "a size in bytes such as 64MiB, with B, KiB, MiB or GiB",
        text ->
            measure(
                    text,
                    unit ->
                        switch (unit) {
                          case "B" -> 1L;
                          case "KiB" -> 1L << 10;
                          case "MiB" -> 1L << 20;
                          case "GiB" -> 1L << 30;
                          default -> 0L;
                        })
                .filter(bytes -> bytes > 0));
  }

  /** A number of bytes that is at least so many MiB. */
  static ValueType<Long> sizeFrom(long mebibytes) {
    ValueType<Long> size = size();
    return new ValueType<>(
        size.expected() + ", of " + mebibytes + "MiB or more",
        text -> size.parse().apply(text).filter(bytes -> bytes >= mebibytes << 20));
  }

  /** A number of bytes; 0 for what is switched off. */
  static ValueType<Long> sizeOrNone() {
    ValueType<Long> size = size();
    return new ValueType<>(
        size.expected() + ", or none",
        text -> text.equals("none") ? Optional.of(0L) : size.parse().apply(text));
  }

  /** A size of that type; empty where it is to follow the memory budget. */
  static ValueType<OptionalLong> orAuto(ValueType<Long> size) {
    return new ValueType<>(
        size.expected() + ", or auto",
        text ->
            text.equals("auto")
                ? Optional.of(OptionalLong.empty())
                : size.parse().apply(text).map(OptionalLong::of));
  }

  /** Bytes a second, at least one; {@link Long#MAX_VALUE} where there is no limit. */
  static ValueType<Long> pace() {
    ValueType<Long> size = size();
    return new ValueType<>(
        "bytes a second as a size such as 64MiB, with B, KiB, MiB or GiB, or unlimited",
        text -> text.equals("unlimited") ? Optional.of(Long.MAX_VALUE) : size.parse().apply(text));
  }

  static ValueType<Duration> duration() {
    return new ValueType<>(
        "a duration such as 30s, with ms, s, m or h",
        text ->
            measure(
                    text,
                    unit ->
                        switch (unit) {
                          case "ms" -> 1L;
                          case "s" -> 1_000L;
                          case "m" -> 60_000L;
                          case "h" -> 3_600_000L;
                          default -> 0L;
                        })
                .map(Duration::ofMillis));
  }

  /** A duration of more than zero, and up to a day. */
  static ValueType<Duration> interval() {
    ValueType<Duration> duration = duration();
    return new ValueType<>(
        duration.expected() + ", from 1ms to 24h",
        text ->
            duration
                .parse()
                .apply(text)
                .filter(time -> !time.isZero() && time.compareTo(Duration.ofDays(1)) <= 0));
  }

  /** A duration; empty for what is switched off. */
  static ValueType<Optional<Duration>> durationOrNone() {
    ValueType<Duration> duration = duration();
    return new ValueType<>(
        duration.expected() + ", or none",
        text ->
            Optional.of(duration.parse().apply(text))
                .filter(parsed -> parsed.isPresent() || text.equals("none")));
  }

  /** A duration that is not zero. */
  static ValueType<Duration> period() {
    ValueType<Duration> any = duration();
    return new ValueType<>(
        any.expected() + ", more than 0",
        text -> any.parse().apply(text).filter(period -> !period.isZero()));
  }

  /** How often something is repeated, if at all. Zero could mean either always or never. */
  static ValueType<Optional<Duration>> periodOrNone() {
    ValueType<Optional<Duration>> any = durationOrNone();
    return new ValueType<>(
        duration().expected() + ", more than 0, or none",
        text ->
            any.parse().apply(text).filter(period -> period.filter(Duration::isZero).isEmpty()));
  }

  /** For how long dropped collections are kept, if at all. */
  static ValueType<Optional<Duration>> retention() {
    ValueType<Optional<Duration>> any = durationOrNone();
    Predicate<Duration> isOutOfRange =
        time ->
            time.compareTo(RetentionPolicy.SHORTEST) < 0
                || time.compareTo(RetentionPolicy.LONGEST) > 0;
    return new ValueType<>(
        duration().expected() + ", from 1s to " + RetentionPolicy.LONGEST.toHours() + "h, or none",
        text -> any.parse().apply(text).filter(time -> time.filter(isOutOfRange).isEmpty()));
  }

  private static Optional<Long> measure(String text, Function<String, Long> factors) {
    Matcher matcher = MEASURE.matcher(text);
    if (!matcher.matches()) {
      return Optional.empty();
    }
    long factor = factors.apply(matcher.group(2));
    long number = Long.parseLong(matcher.group(1));
    boolean legal = factor > 0 && number <= Long.MAX_VALUE / factor;
    return legal ? Optional.of(number * factor) : Optional.empty();
  }

  static <E extends Enum<E>> ValueType<E> oneOf(Class<E> type) {
    E[] constants = type.getEnumConstants();
    return new ValueType<>(
        Arrays.stream(constants).map(ValueType::name).collect(Collectors.joining(" or ")),
        text -> Arrays.stream(constants).filter(c -> name(c).equals(text)).findFirst());
  }

  private static String name(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  static ValueType<Path> path() {
    return new ValueType<>(
        "a path",
        text -> {
          try {
            return text.isBlank() ? Optional.empty() : Optional.of(Path.of(text));
          } catch (InvalidPathException e) {
            return Optional.empty();
          }
        });
  }

  /** A {@link #host}, or nothing. */
  static ValueType<Optional<String>> optionalHost() {
    return new ValueType<>(
        host().expected(),
        text ->
            Optional.of(host().parse().apply(text))
                .filter(host -> text.isEmpty() || host.isPresent()));
  }

  /** The name or number of an address of this machine. */
  static ValueType<String> host() {
    return new ValueType<>(
        "an address of this machine such as 127.0.0.1, or 0.0.0.0 for all of them",
        text -> {
          try {
            InetAddress unused = InetAddress.getByName(text);
            return Optional.of(text).filter(host -> !host.isBlank());
          } catch (UnknownHostException e) {
            return Optional.empty();
          }
        });
  }
}
