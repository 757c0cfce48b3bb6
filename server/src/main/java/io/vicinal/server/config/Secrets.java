package io.vicinal.server.config;

import java.util.regex.Pattern;

/** Recognizes credentials that were given in the place of an address or a file's name. */
public final class Secrets {
  /** An Azure connection string, and the JSON key of a Google service account. */
  private static final Pattern CLOUD_KEY =
      Pattern.compile("(?i)(AccountKey|SharedAccessSignature)\\s*=|\"private_key\"");

  /** In Azure's locations, the name before the {@code @} is a container, and not a user. */
  private static final Pattern CONTAINER = Pattern.compile("(?i)(abfs|wasb)s?://[\\w-]{0,63}@");

  private Secrets() {}

  /** Whether a text has the key of a cloud's account. */
  public static boolean hasCloudKey(String text) {
    return CLOUD_KEY.matcher(text).find();
  }

  /** Whether addresses have a key, or a user or a query, where credentials may be. */
  public static boolean mayBeIn(String addresses) {
    return hasCloudKey(addresses)
        || addresses.contains("?")
        || CONTAINER.matcher(addresses).replaceAll("").contains("@");
  }
}
