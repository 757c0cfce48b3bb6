package io.vicinal.flink.trial;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Finds the jars that processes are given, and makes those of jobs. */
public final class Jars {
  private Jars() {}

  /** The jar in which a class of the class path is. */
  public static Path of(Class<?> type) {
    return Path.of(URI.create(type.getProtectionDomain().getCodeSource().getLocation().toString()));
  }

  /** Maven's folder of the module whose tests run: there is a module for each release of Flink. */
  public static Path target() {
    return requireNonNull(of(Jars.class).getParent());
  }

  /** The connector for the release of Flink that is tested. */
  public static Path connector() throws IOException {
    return packaged(requireNonNull(target().getParent()));
  }

  /** The jar that Maven has made of a module. */
  public static Path packaged(Path module) throws IOException {
    try (var jars = Files.newDirectoryStream(module.resolve("target"), "vicinal-*.jar")) {
      for (Path jar : jars) {
        if (!jar.toString().endsWith("-tests.jar")) {
          return jar;
        }
      }
    }
    throw new IOException("no jar in " + module.resolve("target") + "; expected it packaged");
  }

  /** The embedder's jar and those of its dependencies. */
  public static List<Path> embedder() throws IOException {
    Path connector = target();
    while (!connector.endsWith("flink-connector")) {
      connector = requireNonNull(connector.getParent());
    }
    Path module = connector.resolveSibling("embedding");
    try (Stream<Path> dependencies = Files.list(module.resolve("target/lib"))) {
      return Stream.concat(Stream.of(packaged(module)), dependencies).toList();
    }
  }

  /** A jar of a job's class and the connector, which Flink then prefers to one in lib/. */
  static Path withConnector(Class<?> job, Path directory) throws IOException {
    Path jar = directory.resolve(job.getSimpleName() + "-with-connector.jar");
    return Files.exists(jar) ? jar : add(job, Files.copy(connector(), jar));
  }

  public static String classPath(List<Path> first, Path last) {
    return Stream.concat(first.stream(), Stream.of(last))
        .map(Path::toString)
        .collect(joining(File.pathSeparator));
  }

  /** Adds a class to a jar, which is made if there is none. */
  static Path add(Class<?> type, Path jar) throws IOException {
    String name = type.getName().replace('.', '/') + ".class";
    try (FileSystem entries = FileSystems.newFileSystem(jar, Map.of("create", true));
        InputStream bytes = requireNonNull(type.getClassLoader().getResourceAsStream(name))) {
      Path entry = entries.getPath(name);
      Files.createDirectories(entry.getParent());
      Files.copy(bytes, entry);
    }
    return jar;
  }
}
