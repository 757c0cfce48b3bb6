package io.vicinal.flink.trial;

import static io.vicinal.flink.trial.Waiting.await;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import io.vicinal.testkit.QuickJvm;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A server or a writer, which is killed and started again. Each life has its log. */
final class ServerProcess {
  private final String name;
  private final Path directory;
  private final String ready;
  private final List<String> command;
  private volatile @Nullable Process process;
  private int lives;

  /**
   * A server that does not run yet.
   *
   * @param directory where its logs go
   * @param ready what it prints when it serves
   * @param arguments those of {@code java}
   */
  ServerProcess(String name, Path directory, String ready, List<String> arguments) {
    this(QuickJvm.command(options(directory)), name, directory, ready);
    command.addAll(arguments);
  }

  private ServerProcess(List<String> command, String name, Path directory, String ready) {
    this.command = command;
    this.name = name;
    this.directory = directory;
    this.ready = ready;
  }

  /** Any program that does not run yet, and counts as ready once it does. */
  static ServerProcess of(String name, Path directory, List<String> command) {
    return of(name, directory, "", command);
  }

  /** Any program that does not run yet, and prints {@code ready} when it serves. */
  static ServerProcess of(String name, Path directory, String ready, List<String> command) {
    return new ServerProcess(command, name, directory, ready);
  }

  /** Starts several at once, and returns when all serve. */
  static void startAll(List<ServerProcess> processes) throws IOException {
    for (ServerProcess process : processes) {
      process.start();
    }
    processes.forEach(ServerProcess::awaitReady);
  }

  /** Starts it, and does not wait. */
  void start() throws IOException {
    if (lives++ == 0) {
      // It would outlive a trial that fails or is interrupted.
      Runtime.getRuntime().addShutdownHook(new Thread(this::kill));
    }
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    String options = QuickJvm.OPTIONS + " " + String.join(" ", options(directory));
    builder.environment().put("VICINAL_JAVA_OPTS", options);
    process = builder.redirectOutput(log(lives).toFile()).start();
  }

  void awaitReady() {
    Path log = log(lives);
    await(name + " to say '" + ready + "' in " + log)
        .failFast(name + " has ended; see " + log, () -> !requireNonNull(process).isAlive())
        .until(() -> read(log).contains(ready));
  }

  /** Waits for a time, in which it must not end by itself. */
  void letRun(Duration time) throws InterruptedException {
    requireNonNull(process).waitFor(time.toMillis(), TimeUnit.MILLISECONDS);
    requireAlive();
  }

  /** Waits until a command has ended, which it must with status 0. */
  void awaitSuccess() throws InterruptedException {
    Process running = requireNonNull(process);
    if (!running.waitFor(Waiting.LONGEST.toSeconds(), TimeUnit.SECONDS)
        || running.exitValue() != 0) {
      throw new AssertionError(name + " has not succeeded: " + read(log(lives)));
    }
  }

  long pid() {
    return requireNonNull(process).pid();
  }

  void requireAlive() {
    if (!requireNonNull(process).isAlive()) {
      throw new AssertionError(name + " has ended by itself; see " + log(lives));
    }
  }

  /** Kills it and its children, as {@code kill -9} does, and waits for its end. Any thread may. */
  void kill() {
    Process present = process;
    if (present != null) {
      List<ProcessHandle> children = present.descendants().toList();
      present.destroyForcibly();
      children.forEach(ProcessHandle::destroyForcibly);
      present.onExit().join();
    }
  }

  /** Kills it, and returns when the next one serves. */
  void killAndRestart() throws IOException {
    kill();
    start();
    awaitReady();
  }

  /** What it has printed, in all of its lives. */
  Stream<String> lines() {
    return IntStream.rangeClosed(1, lives).boxed().flatMap(life -> read(log(life)).lines());
  }

  @Override
  public String toString() {
    return name;
  }

  private static String[] options(Path directory) {
    // One that is killed leaves its temporary files behind.
    return new String[] {"-Xmn96m", "-Xmx512m", "-Djava.io.tmpdir=" + directory};
  }

  private Path log(int life) {
    return directory.resolve(name + "-" + life + ".log");
  }

  private static String read(Path log) {
    try {
      // A log may end in the middle of a character, which UTF-8 would refuse.
      return Files.readString(log, ISO_8859_1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
