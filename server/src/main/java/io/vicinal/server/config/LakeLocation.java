package io.vicinal.server.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Names a folder in a bucket or on a mounted file system. It has one spelling: nothing in it is
 * encoded or relative, so comparing its parts tells whether it lies below another.
 *
 * @param bucket empty for a file system
 * @param path its parts, from the root on
 */
public record LakeLocation(Optional<String> bucket, List<String> path) {
  /** What one looks like, for messages. */
  public static final String EXPECTED =
      "s3://BUCKET/PATH or file:/PATH, of letters, digits, '_', '.', '=' and '-',"
          + " without the parts '.' and '..'";

  private static final int LONGEST = 900;

  /** Spark's users know a bucket as {@code s3a}. */
  private static final Pattern FORM =
      Pattern.compile("(?:s3a?://(\\w[\\w.-]*)|file:(?://)?(?=/))(/[\\w.=/-]*)?");

  /** Copies the list. */
  public LakeLocation {
    path = List.copyOf(path);
  }

  /** The location that a text names, if it is {@linkplain #EXPECTED legal}. */
  public static Optional<LakeLocation> parse(String text) {
    Matcher form = FORM.matcher(text);
    if (text.length() > LONGEST || !form.matches()) {
      return Optional.empty();
    }
    String rest = Objects.requireNonNullElse(form.group(2), "/").substring(1);
    List<String> path =
        rest.isEmpty() ? List.of() : List.of(rest.replaceFirst("/$", "").split("/", -1));
    return path.stream().anyMatch(part -> part.matches("\\.*"))
        ? Optional.empty()
        : Optional.of(new LakeLocation(Optional.ofNullable(form.group(1)), path));
  }

  /** Whether another is this one, or lies below it. */
  public boolean contains(LakeLocation other) {
    return bucket.equals(other.bucket)
        && other.path.size() >= path.size()
        && other.path.subList(0, path.size()).equals(path);
  }

  /** The folder on a file system. */
  public Path folder() {
    return Path.of("/" + String.join("/", path));
  }

  @Override
  public String toString() {
    String below = path.stream().map(part -> "/" + part).collect(Collectors.joining());
    return bucket
        .map(name -> "s3://" + name + below)
        .orElse("file:" + (below.isEmpty() ? "/" : below));
  }
}
