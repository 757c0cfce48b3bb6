package io.vicinal.server.cli;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.server.cli.convention.ExitCodes;
import io.vicinal.server.cli.convention.StandardCommand;
import java.io.File;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/**
 * Writes the archive for class-data sharing that the launchers pass to Java.
 *
 * <p>Java runs what an archive holds without verifying it. So it lies beside the jars, where only
 * those can write who could replace the jars, and gets its name only when it is complete.
 */
@Command(
    name = "archive-classes",
    description = {
      "Creates a class archive, so that the node and the commands start faster.",
      "",
      "Writes one file next to the jars, for the current build of Java. Run this command again"
          + " after you upgrade Vicinal or Java. An outdated file is ignored."
    },
    footerHeading = "%nExamples:%n",
    footer = "  vicinal archive-classes")
final class ArchiveClassesCommand extends StandardCommand implements Callable<Integer> {
  /** An archive fits only the same class path, whose first entry is the node's jar. */
  private final String classPath = System.getProperty("java.class.path");

  @Override
  public Integer call() throws InterruptedException {
    Path jar = Path.of(classPath.split(File.pathSeparator, 2)[0]).toAbsolutePath();
    Path archive =
        jar.resolveSibling("classes-" + System.getProperty("java.runtime.version") + ".jsa");
    try {
      Path work = Files.createTempDirectory(archive.getParent(), "archiving-");
      try {
        Files.move(dump(work), archive, StandardCopyOption.ATOMIC_MOVE);
      } finally {
        delete(work);
      }
    } catch (IOException e) {
      throw new VicinalException(
          ErrorCode.STORAGE_FAILURE,
          "Cannot write %s (%s); run this as the owner of the jars".formatted(archive, e),
          e);
    }
    spec.commandLine().getOut().println("wrote " + archive);
    return ExitCodes.OK;
  }

  private Path dump(Path work) throws IOException, InterruptedException {
    Path list = work.resolve("classes.txt");
    Path archive = work.resolve("classes.jsa");
    java(
        work,
        "-XX:DumpLoadedClassList=" + list,
        "-XX:TieredStopAtLevel=1",
        TrainingRun.class.getName(),
        work.resolve("data").toString());
    java(
        work,
        "-Xshare:dump",
        "-XX:SharedClassListFile=" + list,
        "-XX:SharedArchiveFile=" + archive);
    return archive;
  }

  private void java(Path work, String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add("--add-opens=java.base/java.nio=ALL-UNNAMED");
    command.add("--enable-native-access=ALL-UNNAMED");
    command.add("--add-modules=jdk.incubator.vector");
    command.add("-Dio.netty.noUnsafe=false");
    command.addAll(List.of("-cp", classPath));
    command.addAll(List.of(arguments));
    Path output = work.resolve("output.txt");
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      if (process.waitFor() != 0) {
        String said =
            new String(
                Files.readAllBytes(output), Charset.forName(System.getProperty("native.encoding")));
        throw new VicinalException(
            ErrorCode.INTERNAL,
            "Cannot archive the classes: java %s ended with status %d%n%s"
                .formatted(arguments[0], process.exitValue(), said.strip()));
      }
    } finally {
      process.destroyForcibly();
    }
  }

  private static void delete(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
