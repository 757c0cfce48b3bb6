package io.vicinal.server.chaos;

import static org.awaitility.Awaitility.await;

import io.vicinal.api.VicinalException;
import io.vicinal.client.ConnectionOptions;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.client.RetryPolicy;
import io.vicinal.core.encryption.Encryption;
import io.vicinal.core.encryption.KeyReference;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.protocol.json.Json;
import io.vicinal.testkit.QuickJvm;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A node in a process of its own. Any thread may ask for {@link #rest}. */
final class ProcessMember implements Member {
  /** How long a node may take that was told to stop. */
  private static final long EXIT_SECONDS = 60;

  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final int HEALTH_MILLIS = 2000;

  private final Network network;
  private final int number;
  private final Path folder;
  private final Optional<Machine> machine;
  private final List<String> options = new ArrayList<>();
  private List<String> compilerFlags = List.of();
  private Duration scrubPeriod = Duration.ofSeconds(3);
  private @Nullable Process process;
  private String classPath = System.getProperty("java.class.path");

  /** A node that does not run; its files are in the folder, with what it logs. */
  ProcessMember(Network network, int number, Path folder, Optional<Machine> machine) {
    this.network = network;
    this.number = number;
    this.folder = folder;
    this.machine = machine;
  }

  /** Its disk and its clock, in a trial with faults of these. */
  Machine machine() {
    return machine.orElseThrow();
  }

  @Override
  public Path data() {
    return volume().resolve("data");
  }

  /** The parent of its directory, where a {@link Volume} may be mounted. */
  Path volume() {
    return folder.resolve("volume");
  }

  @Override
  public void start() throws IOException {
    Files.createDirectories(volume());
    Files.write(hosts(), network.hosts(number));
    ProcessBuilder builder = new ProcessBuilder(command()).redirectErrorStream(true);
    builder.redirectOutput(ProcessBuilder.Redirect.appendTo(log()));
    // An older build would refuse the options.
    if (isThisBuild()) {
      builder.command().add("--set=search.warm-up=0s");
      builder.command().add("--set=scrub.period=" + scrubPeriod.toSeconds() + "s");
    }
    builder.command().addAll(options);
    machine.ifPresent(own -> own.host(builder));
    network.attach(number);
    process = builder.command(network.onHost(number, builder.command())).start();
  }

  private boolean isThisBuild() {
    return classPath.equals(System.getProperty("java.class.path"));
  }

  private List<String> vicinal(String... arguments) {
    List<String> command = QuickJvm.command(compilerFlags.toArray(String[]::new));
    command.addAll(
        List.of(
            "-Xmx512m",
            "--add-opens=java.base/java.nio=ALL-UNNAMED",
            "-Dio.netty.noUnsafe=false",
            "-Djdk.net.hosts.file=" + hosts(),
            "-cp",
            classPath,
            "io.vicinal.server.cli.Vicinal"));
    command.addAll(List.of(arguments));
    return command;
  }

  /**
   * Has Java's optimizing compiler, which alone uses the processor's AES, compile the ciphers from
   * the next start on. For all code, it would take half of a node's time for minutes.
   */
  void optimizeCiphers() throws IOException {
    Path directives = Files.createDirectories(folder).resolve("compiler-directives");
    Files.writeString(
        directives,
        """
        [{match: "com/sun/crypto/provider/*.*", c2: {Exclude: false}},
         {match: "*.*", c2: {Exclude: true}}]
        """);
    compilerFlags =
        List.of(
            "-XX:TieredStopAtLevel=4",
            "-XX:CompilerDirectivesFile=" + directives,
            "-XX:CompileCommand=quiet",
            "-XX:-C1ProfileBranches",
            "-XX:-C1ProfileCalls",
            "-XX:-C1ProfileCheckcasts",
            "-XX:TypeProfileLevel=0");
  }

  /** From its next start. */
  void scrubEvery(Duration period) {
    scrubPeriod = period;
  }

  private Path hosts() {
    return folder.resolve("hosts");
  }

  private List<String> command() {
    String name = Network.name(number);
    Network.Ports ports = network.ports(number);
    return vicinal(
        "server",
        "--data=" + data(),
        "--port=" + ports.rest(),
        "--flight-port=" + ports.flight(),
        "--set=rest.host=" + name,
        "--set=flight.host=" + name,
        "--set=cluster.node=" + name,
        "--set=cluster.members=" + network.members(),
        "--set=cluster.replicas=" + REPLICAS,
        // The end of a key's rotation is logged as information.
        "--set=log.level=" + (isEncrypted() ? "info" : "warn"));
  }

  /** Gives it an option from its next start on. */
  void set(String option, String value) {
    options.add("--set=" + option + "=" + value);
  }

  /** Where its encryption key is, if it has one. */
  Path keyFile() {
    return folder.resolve("key");
  }

  private boolean isEncrypted() {
    return Files.exists(keyFile());
  }

  @Override
  public Encryption encryption() {
    return isEncrypted()
        ? Encryption.under(KeyReference.parse("file:" + keyFile()).orElseThrow().resolve(Map.of()))
        : Encryption.NONE;
  }

  /** Requires that {@code vicinal check} finds its directory sound. It must not run. */
  void check() throws IOException, InterruptedException {
    List<String> command = vicinal("check", data().toString());
    if (isEncrypted()) {
      command.add("--key=file:" + keyFile());
    }
    File report = folder.resolve("check").toFile();
    Process check =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(report).start();
    if (check.waitFor() != 0) {
      throw new AssertionError(
          "the check of " + this + " ended with status " + check.exitValue() + "; see " + report);
    }
  }

  /** How many bytes it has logged. */
  long logLength() {
    return log().length();
  }

  /** What it has logged after so many bytes. */
  String logFrom(long offset) throws IOException {
    try (InputStream text = Files.newInputStream(log().toPath())) {
      text.skipNBytes(offset);
      return new String(text.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /** The document at a path of its REST. */
  <T> T get(String path, Class<T> type) throws IOException {
    try (InputStream answer = rest(path).toURL().openStream()) {
      return Json.read(answer.readAllBytes(), type, path);
    }
  }

  /** The value of a metric without labels. */
  double metric(String name) throws IOException {
    try (InputStream answer = rest("/metrics").toURL().openStream()) {
      return new String(answer.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> line.startsWith(name + " "))
          .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
          .findFirst()
          .orElseThrow();
    }
  }

  private File log() {
    return folder.resolve("log").toFile();
  }

  @Override
  public boolean isReady() {
    requireAlive();
    URI health = rest(isThisBuild() ? "/readyz?strict" : "/readyz");
    try {
      HttpURLConnection connection = (HttpURLConnection) health.toURL().openConnection();
      connection.setConnectTimeout(HEALTH_MILLIS);
      connection.setReadTimeout(HEALTH_MILLIS);
      return connection.getResponseCode() == HttpURLConnection.HTTP_OK;
    } catch (IOException e) {
      return false;
    }
  }

  @Override
  public boolean isListening() {
    requireAlive();
    try (Socket socket = new Socket(address(), network.ports(number).flight())) {
      return socket.isConnected();
    } catch (IOException e) {
      return false;
    }
  }

  /** Where a path of its REST is. */
  URI rest(String path) {
    return URI.create("http://" + address() + ":" + network.ports(number).rest() + path);
  }

  private void requireAlive() {
    if (!running().isAlive()) {
      throw new AssertionError(
          this + " ended by itself with status " + running().exitValue() + "; see " + log());
    }
  }

  @Override
  public RemoteDatabase connect() {
    return awaitConnection(flight());
  }

  /** A client of an address that repeats nothing, and gives up after {@link Deadlines#TIMEOUT}. */
  static RemoteDatabase awaitConnection(String uri) {
    // The first call of a node that has just started may take longer than the client waits.
    return await(uri + " answers")
        .atMost(PATIENCE)
        .ignoreException(VicinalException.class)
        .until(() -> connect(uri, Deadlines.TIMEOUT), Objects::nonNull);
  }

  private String flight() {
    return "grpc://" + address() + ":" + network.ports(number).flight();
  }

  private static RemoteDatabase connect(String uri, Duration patience) {
    return RemoteDatabase.connect(
        ConnectionOptions.of(uri).withRetry(RetryPolicy.NONE).withRequestTimeout(patience));
  }

  @Override
  public RemoteDatabase connectPatiently() {
    return connect(flight(), PATIENCE);
  }

  private String address() {
    return network.address(number, number);
  }

  /** Has it run another build from its next start on. */
  void install(String build) {
    classPath = build;
  }

  /**
   * Waits for a process that is to refuse to start; returns everything that the node has logged.
   */
  String awaitRefusal() throws IOException, InterruptedException {
    if (!running().waitFor(EXIT_SECONDS, TimeUnit.SECONDS) || running().exitValue() == 0) {
      throw new AssertionError(this + " did not refuse to start; see " + log());
    }
    network.detach(number);
    return logFrom(0);
  }

  /** SIGKILL. */
  @Override
  public void kill() throws IOException {
    running().destroyForcibly().onExit().join();
    network.detach(number);
  }

  /** Kills it, and deletes its data. */
  void destroy() throws IOException {
    kill();
    deleteData();
  }

  private void deleteData() {
    FileSystemDirectory.open(volume()).deleteSubdirectory("data");
  }

  /** Copies its directory as of one moment, as a volume snapshot does. */
  void copyData() throws IOException {
    pause();
    await(this + " stands still")
        .pollDelay(Duration.ZERO)
        .atMost(PATIENCE)
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(this::isPaused);
    Programs.run("cp", "-a", "--sparse=never", data().toString(), copy().toString());
    resume();
  }

  /** A thread finishes its system call before it stops, and may end instead. */
  private boolean isPaused() throws IOException {
    try (Stream<Path> threads = Files.list(Path.of("/proc/" + running().pid() + "/task"))) {
      for (Path thread : threads.toList()) {
        if (!Files.readString(thread.resolve("stat")).contains(") T ")) {
          return false;
        }
      }
      return true;
    }
  }

  /** Replaces its directory by that copy. It must not run. */
  void restoreData() throws IOException {
    deleteData();
    Programs.run("mv", copy().toString(), data().toString());
  }

  private Path copy() {
    return folder.resolve("copy");
  }

  /** SIGTERM. */
  @Override
  public void stop() throws IOException, InterruptedException {
    running().destroy();
    if (!running().waitFor(EXIT_SECONDS, TimeUnit.SECONDS)) {
      printThreads();
      throw new AssertionError(
          this + " has not stopped in " + EXIT_SECONDS + " s; its threads are in " + log());
    }
    network.detach(number);
    if (running().exitValue() != 0) {
      throw new AssertionError(
          this + " stopped with status " + running().exitValue() + "; see " + log());
    }
  }

  /** Has the process stand still, as a machine does that swaps, or moves. */
  void pause() throws IOException {
    signal("STOP");
  }

  void resume() throws IOException {
    signal("CONT");
  }

  /** It does in its log. */
  @Override
  public void printThreads() throws IOException {
    signal("QUIT");
  }

  private void signal(String name) throws IOException {
    new ProcessBuilder("kill", "-" + name, Long.toString(running().pid()))
        .inheritIO()
        .start()
        .onExit()
        .join();
  }

  private Process running() {
    if (process == null) {
      throw new IllegalStateException(this + " was never started");
    }
    return process;
  }

  @Override
  public void close() {
    if (process != null) {
      process.destroyForcibly().onExit().join();
    }
  }

  @Override
  public String toString() {
    return Network.name(number);
  }
}
