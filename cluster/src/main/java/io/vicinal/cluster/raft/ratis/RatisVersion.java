package io.vicinal.cluster.raft.ratis;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.Collections;
import java.util.List;
import java.util.Properties;

/**
 * Refuses every release of Ratis but the tested one. Vicinal patches its private parts ({@link
 * RatisInternals}), and a release that locks or syncs them otherwise could lose writes silently.
 *
 * <p>Versions come from the {@code pom.properties} in each jar. Unlike a manifest, these survive in
 * a merged jar, and show a second release that is further back on the class path.
 */
public final class RatisVersion {
  /** As {@code ratis.version} in the pom. Decision 0039 says what to check before raising it. */
  static final String TESTED = "3.3.0";

  static final String REMEDY =
      "use the ratis-*.jar files that came with this release of Vicinal, and no others";

  private static final List<String> ARTIFACTS =
      List.of(
          "ratis-server",
          "ratis-server-api",
          "ratis-grpc",
          "ratis-common",
          "ratis-client",
          "ratis-proto");

  private RatisVersion() {}

  /**
   * Checks the class path, before a node touches its data.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION} for another or an unknown
   *     release
   * @throws LinkageError when Ratis has the tested version, but was changed
   */
  public static void requireTested() {
    for (String artifact : ARTIFACTS) {
      List<URL> descriptions = descriptions(artifact);
      if (descriptions.isEmpty()) {
        throw untested("no jar on the class path states a version of " + artifact);
      }
      for (URL description : descriptions) {
        String found = version(description);
        if (!found.equals(TESTED)) {
          throw untested(artifact + " has version " + found + " in " + description);
        }
      }
    }
    RatisInternals.resolve();
  }

  private static List<URL> descriptions(String artifact) {
    String name = "META-INF/maven/org.apache.ratis/" + artifact + "/pom.properties";
    try {
      return Collections.list(RatisVersion.class.getClassLoader().getResources(name));
    } catch (IOException e) {
      throw unreadable(name, e);
    }
  }

  private static String version(URL description) {
    try (InputStream content = description.openStream()) {
      Properties properties = new Properties();
      properties.load(content);
      return properties.getProperty("version", "unknown");
    } catch (IOException e) {
      throw unreadable(description.toString(), e);
    }
  }

  private static VicinalException untested(String found) {
    return new VicinalException(
        ErrorCode.INVALID_CONFIGURATION,
        "cannot run on an untested Apache Ratis: %s; expected %s: %s"
            .formatted(found, TESTED, REMEDY));
  }

  private static VicinalException unreadable(String place, IOException cause) {
    return new VicinalException(
        ErrorCode.INVALID_CONFIGURATION,
        "cannot read the version of Apache Ratis from " + place + "; " + REMEDY,
        cause);
  }
}
