package io.vicinal.server.config;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Names a folder in a bucket or on a mounted file system. It has one spelling: nothing in it is
 * encoded or relative, so comparing its parts tells whether it lies below another. As in Hadoop and
 * the AWS CLI, {@code %20} is three characters of a name.
 *
 * @param bucket empty for a file system
 * @param path its parts, from the root on
 */
public record LakeLocation(Optional<Bucket> bucket, List<String> path) {
  /** What one looks like, for messages. */
  public static final String EXPECTED =
      "s3://BUCKET/PATH, gs://BUCKET/PATH, abfss://CONTAINER@ACCOUNT.dfs.core.windows.net/PATH or"
          + " file:/PATH, of at most 900 bytes, without '?', '\\', control characters and the parts"
          + " '', '.' and '..'";

  private static final int MOST_BYTES = 900;

  private static final Pattern FORM =
      Pattern.compile("(?:(\\w+://[^/]+)|file:(?://)?(?=/))(/[^?\\\\\\p{Cc}\\p{Cs}]*)?");

  /** A dot, a slash or a backslash, percent-encoded any number of times. */
  private static final Pattern ENCODED = Pattern.compile("(?i)%(?:25)*(?:(2e)|2f|5c)");

  /** Copies the list. */
  public LakeLocation {
    path = List.copyOf(path);
  }

  /** The location that a text names, if it is {@linkplain #EXPECTED legal}. */
  public static Optional<LakeLocation> parse(String text) {
    Matcher form = FORM.matcher(text);
    if (text.getBytes(StandardCharsets.UTF_8).length > MOST_BYTES || !form.matches()) {
      return Optional.empty();
    }
    String rest = Objects.requireNonNullElse(form.group(2), "/").substring(1);
    List<String> path =
        rest.isEmpty() ? List.of() : List.of(rest.replaceFirst("/\\z", "").split("/", -1));
    Optional<Bucket> bucket = Optional.ofNullable(form.group(1)).flatMap(Bucket::parse);
    return (form.group(1) != null && bucket.isEmpty())
            || path.stream().anyMatch(part -> part.isEmpty() || isRelative(part))
        ? Optional.empty()
        : Optional.of(new LakeLocation(bucket, path));
  }

  /** Also if it is so only for a proxy or a store that decodes a path once too often. */
  private static boolean isRelative(String part) {
    String decoded = ENCODED.matcher(part).replaceAll(found -> found.group(1) == null ? "/" : ".");
    return Arrays.stream(decoded.split("/", -1)).anyMatch(piece -> piece.matches("\\.+"));
  }

  /** Whether another is this one, or lies below it. */
  public boolean contains(LakeLocation other) {
    return bucket.equals(other.bucket)
        && other.path.size() >= path.size()
        && other.path.subList(0, path.size()).equals(path);
  }

  /**
   * The folder on a file system.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION} if the locale cannot spell it
   */
  public Path folder() {
    try {
      return Path.of("/" + String.join("/", path));
    } catch (InvalidPathException e) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          this + " has characters that the node's locale lacks; set LC_ALL to a UTF-8 locale",
          e);
    }
  }

  @Override
  public String toString() {
    String below = path.stream().map(part -> "/" + part).collect(Collectors.joining());
    return bucket.map(each -> each + below).orElse("file:" + (below.isEmpty() ? "/" : below));
  }
}
