package io.vicinal.server.config;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Names a bucket of S3 or Google Cloud Storage, or a container of Azure Blob Storage.
 *
 * @param name what follows {@code ://}; that of a container includes its account
 */
public record Bucket(Cloud cloud, String name) {
  /** Lists the kinds of object stores, each with the spellings that Hadoop's users know. */
  public enum Cloud {
    S3("s3", "s3a?://(\\w[\\w.-]*)"),
    AZURE("abfss", "(?:abfs|wasb)s?://([a-z0-9-]+@[a-z0-9]+)\\.(?:dfs|blob)((?:\\.[a-z0-9-]+)+)"),
    GCS("gs", "gs://(\\w[\\w.-]*)");

    private final String scheme;
    private final Pattern form;

    Cloud(String scheme, String form) {
      this.scheme = scheme;
      this.form = Pattern.compile(form);
    }

    /** Its name in options, in modules and as a backup store. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }

    private Optional<Bucket> parse(String text) {
      return Optional.of(form.matcher(text))
          .filter(Matcher::matches)
          .map(found -> this == AZURE ? found.group(1) + ".dfs" + found.group(2) : found.group(1))
          .map(name -> new Bucket(this, name));
    }
  }

  /** The bucket that a location without a path names, if it is legal. */
  static Optional<Bucket> parse(String text) {
    return Arrays.stream(Cloud.values()).flatMap(cloud -> cloud.parse(text).stream()).findFirst();
  }

  @Override
  public String toString() {
    return cloud.scheme + "://" + name;
  }
}
