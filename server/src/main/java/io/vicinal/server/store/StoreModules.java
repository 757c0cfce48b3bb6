package io.vicinal.server.store;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.remote.SegmentStore;
import io.vicinal.core.remote.StoreProvider;
import io.vicinal.server.config.Bucket;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Loads the optional module of a cloud at its first use. The launcher names the module's folder in
 * the system property {@code vicinal.store.CLOUD}. Each module has a class loader of its own, so
 * its libraries cannot clash with the node's Guava, Protobuf or gRPC.
 */
final class StoreModules {
  private static final Map<Bucket.Cloud, StoreProvider> LOADED = new ConcurrentHashMap<>();

  private StoreModules() {}

  /**
   * Opens a bucket with the module of its cloud.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION} if jars of it are missing
   */
  static SegmentStore open(Bucket.Cloud cloud, StoreProvider.Access access) {
    try {
      return LOADED.computeIfAbsent(cloud, StoreModules::load).open(access);
    } catch (NoClassDefFoundError e) {
      throw lacking(cloud, "the class " + e.getMessage() + " of the module");
    }
  }

  private static StoreProvider load(Bucket.Cloud cloud) {
    String folder = System.getProperty("vicinal.store." + cloud.label());
    URL[] jars = folder == null ? new URL[0] : jarsIn(Path.of(folder));
    ClassLoader module = new URLClassLoader(cloud.label(), jars, new NodeApi());
    return ServiceLoader.load(StoreProvider.class, module)
        .findFirst()
        .orElseThrow(() -> lacking(cloud, "the module"));
  }

  private static VicinalException lacking(Bucket.Cloud cloud, String what) {
    return new VicinalException(
        ErrorCode.INVALID_CONFIGURATION,
        ("this node lacks %s '%s', which one of its locations needs; expected the whole folder"
                + " lib/%2$s of a release. In a checkout, build the module with './mvnw package"
                + " -DskipTests -pl stores/%2$s -am'")
            .formatted(what, cloud.label()));
  }

  /** In a checkout, the module's libraries are in a folder of their own. */
  private static URL[] jarsIn(Path module) {
    List<URL> jars = new ArrayList<>();
    for (Path folder : List.of(module, module.resolve("lib"))) {
      if (Files.isDirectory(folder)) {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "*.jar")) {
          for (Path file : files) {
            jars.add(file.toUri().toURL());
          }
        } catch (IOException e) {
          throw new VicinalException(
              ErrorCode.INVALID_CONFIGURATION, "cannot list the jars in " + folder + ": " + e, e);
        }
      }
    }
    return jars.toArray(URL[]::new);
  }

  /** Shows a module the JDK, and of the node's classes only Vicinal's own and those of its log. */
  private static final class NodeApi extends ClassLoader {
    NodeApi() {
      super(getPlatformClassLoader());
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
      if (name.startsWith("io.vicinal.") || name.startsWith("org.slf4j.")) {
        return StoreModules.class.getClassLoader().loadClass(name);
      }
      throw new ClassNotFoundException(name);
    }
  }
}
