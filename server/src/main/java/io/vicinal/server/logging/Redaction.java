package io.vicinal.server.logging;

import io.vicinal.cluster.metadata.ApiKeys;
import io.vicinal.server.config.Secrets;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Hides API keys in what a node repeats of a request, as after {@code keys revoke $KEY}. */
public final class Redaction {
  private static final Pattern KEY =
      Pattern.compile(ApiKeys.PREFIX + "[A-Za-z0-9_-]{43}(?![A-Za-z0-9_-])");

  /** No key is shorter. */
  private static final int LEAST_LENGTH = 32;

  private Redaction() {}

  /** The text without anything that has the form of a generated key. */
  public static String of(String text) {
    return text.contains(ApiKeys.PREFIX)
        ? KEY.matcher(text).replaceAll(ApiKeys.PREFIX + "***")
        : text;
  }

  /** A URI without its user and its query, where credentials may be. */
  public static String ofUri(String uri) {
    if (Secrets.hasCloudKey(uri)) {
      return "***";
    }
    if (!Secrets.mayBeIn(uri)) {
      return uri;
    }
    int query = uri.indexOf('?');
    if (uri.contains("@")) {
      return "***" + (query < 0 ? uri.substring(uri.lastIndexOf('@')) : "");
    }
    return uri.substring(0, query) + "?***";
  }

  /**
   * As {@link #of(String)}, and without the request's own key, which has any form if it is from a
   * file.
   */
  public static String of(String text, @Nullable String authorization) {
    if (authorization == null || text.length() < LEAST_LENGTH) {
      return of(text);
    }
    String own = authorization.substring(authorization.indexOf(' ') + 1).trim();
    return own.length() < LEAST_LENGTH ? of(text) : of(text).replace(own, "***");
  }
}
