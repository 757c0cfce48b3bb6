package io.vicinal.springai;

import static org.awaitility.Awaitility.await;

import io.vicinal.testkit.QuickJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A node in a process of its own, so that only the client runs on Spring Boot's libraries. */
final class NodeProcess implements AutoCloseable {
  private static final Pattern READY = Pattern.compile("is ready: REST \\S+, Flight (\\S+),");

  private final Process process;
  private final Path output;

  private NodeProcess(Process process, Path output) {
    this.process = process;
    this.output = output;
  }

  /** Starts a node on free ports of the loopback address, and does not wait for it. */
  static NodeProcess start(Path folder) throws IOException {
    Path output = folder.resolve("node.log");
    ProcessBuilder builder =
        new ProcessBuilder(
            "../../bin/vicinal",
            "server",
            "--port=0",
            "--flight-port=0",
            "--data=" + folder.resolve("data"),
            "--set=search.warm-up=0s");
    builder.environment().put("VICINAL_JAVA_OPTS", "-Xmx512m " + QuickJvm.OPTIONS);
    return new NodeProcess(
        builder.redirectErrorStream(true).redirectOutput(output.toFile()).start(), output);
  }

  /** Waits until the node is ready, and returns its Flight address. */
  String awaitUri() throws IOException {
    await()
        .atMost(Duration.ofMinutes(4))
        .until(() -> !process.isAlive() || READY.matcher(Files.readString(output)).find());
    String said = Files.readString(output);
    Matcher ready = READY.matcher(said);
    if (!ready.find()) {
      throw new AssertionError("The node ended before it was ready: " + said);
    }
    return ready.group(1);
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
