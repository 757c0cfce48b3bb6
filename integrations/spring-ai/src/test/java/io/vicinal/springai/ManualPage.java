package io.vicinal.springai;

import io.vicinal.springai.example.Articles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Reads the page on Spring AI, and runs its application as the page says. */
final class ManualPage {
  private ManualPage() {}

  /** The exit status of a run, and all that it printed. */
  record Run(int status, String output) {}

  /** The first block of code in a language. */
  static String block(String language) throws IOException {
    String page = Files.readString(Path.of("../../docs/java/spring-ai.md"));
    return page.split("```" + language + "\n", -1)[1].split("```", -1)[0];
  }

  /** The options of the page's {@code java} command. */
  static List<String> flags() throws IOException {
    List<String> words = List.of(block("sh").strip().split("[\\s\\\\]+", -1));
    return words.subList(words.indexOf("java") + 1, words.indexOf("-jar"));
  }

  /** Runs the application in a new JVM, with the page's properties and the node at an address. */
  static Run runApplication(Path folder, String uri, List<String> flags)
      throws IOException, InterruptedException {
    Files.writeString(
        folder.resolve("application.properties"),
        block("properties").replaceFirst("grpc://\\S+", uri));
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    // This only shortens the start. The quick flags of other tests would skip the verification of
    // classes, which is what finds a library of an incompatible version.
    command.add("-XX:TieredStopAtLevel=1");
    command.addAll(flags);
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), Articles.class.getName()));
    Path output = folder.resolve("application.log");
    Process process =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      return new Run(process.waitFor(), Files.readString(output));
    } finally {
      process.destroyForcibly();
    }
  }
}
