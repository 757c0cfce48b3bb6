package io.vicinal.server;

import java.security.Security;
import java.util.List;

/** How long this process remembers what a host name resolves to, or that it does not. */
public final class NameCaches {
  private static final String FOUND = "networkaddress.cache.ttl";
  private static final String NOT_FOUND = "networkaddress.cache.negative.ttl";

  private NameCaches() {}

  /**
   * Makes it one second instead of 30 and 10, unless the system properties say otherwise. It has no
   * effect after the first look-up of the process.
   */
  public static void shorten() {
    for (String property : List.of(FOUND, NOT_FOUND)) {
      String seconds = System.getProperty(property, "1");
      // The JVM reads the security property, and gRPC the system property.
      Security.setProperty(property, seconds);
      System.setProperty(property, seconds);
    }
  }
}
