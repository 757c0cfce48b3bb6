package io.vicinal.testkit;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Runs a real S3 server with one bucket, on a free loopback port. */
public final class Minio implements AutoCloseable {
  private static final String PACKAGE = "minio-server=2025.01.20.14.49.07";
  private static final String BUCKET = "vicinal";
  private static final String KEY = "test-key";
  private static final String SECRET = "test-secret";

  private final Process process;
  private final InetSocketAddress address;
  private final Path credentials;

  private Minio(Process process, InetSocketAddress address, Path credentials) {
    this.process = process;
    this.address = address;
    this.credentials = credentials;
  }

  /** Installs the program from conda-forge unless it is there already, and returns its path. */
  public static Path install() throws IOException {
    Process installer =
        new ProcessBuilder("python3", "" + script("conda_forge.py"), "minio", PACKAGE)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    String folder = new String(installer.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (installer.onExit().join().exitValue() != 0) {
      throw new IOException("Cannot install " + PACKAGE + "; put micromamba on the PATH");
    }
    return Path.of(folder.strip(), "minio");
  }

  /** A Python file of this module, whose classes are in its folder {@code target}. */
  static Path script(String name) throws IOException {
    try {
      Path built = Path.of(Minio.class.getProtectionDomain().getCodeSource().getLocation().toURI());
      return built.resolveSibling("../src/main/python/" + name);
    } catch (URISyntaxException e) {
      throw new IOException("Cannot find the module test-kit", e);
    }
  }

  /** Starts a server with its files in a new folder, and returns when the server is ready. */
  public static Minio start(Path folder) throws IOException {
    Path data = folder.resolve("data");
    Files.createDirectories(data.resolve(BUCKET));
    Path credentials =
        Files.writeString(
            folder.resolve("credentials"),
            "[default]%naws_access_key_id=%s%naws_secret_access_key=%s%n".formatted(KEY, SECRET));
    InetSocketAddress address =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), TestPorts.reserve());
    ProcessBuilder server =
        new ProcessBuilder("" + install(), "server", "--address", hostAndPort(address), "" + data);
    server
        .environment()
        .putAll(
            Map.of(
                "HOME",
                "" + folder,
                "MINIO_ROOT_USER",
                KEY,
                "MINIO_ROOT_PASSWORD",
                SECRET,
                "MINIO_UPDATE",
                "off",
                "MINIO_CALLHOME_ENABLE",
                "off",
                "MINIO_BROWSER",
                "off"));
    Process process = server.redirectErrorStream(true).start();
    awaitReady(process, folder.resolve("log"));
    return new Minio(process, address, credentials);
  }

  /** Copies the server's output to a file, for as long as the server runs. */
  private static void awaitReady(Process process, Path log) throws IOException {
    CompletableFuture<Boolean> isReady = new CompletableFuture<>();
    Thread copier =
        new Thread(
            () -> {
              try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8);
                  PrintStream file = new PrintStream(log.toFile(), StandardCharsets.UTF_8)) {
                for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                  file.println(line);
                  if (line.startsWith("API:")) {
                    isReady.complete(true);
                  }
                }
                isReady.complete(false);
              } catch (IOException e) {
                isReady.completeExceptionally(e);
              }
            },
            "minio-log");
    copier.setDaemon(true);
    copier.start();
    if (!isReady.join()) {
      throw new IOException("MinIO has not started; see " + log);
    }
  }

  /** Where it listens. */
  public InetSocketAddress address() {
    return address;
  }

  /** The options of a node that keeps its shared segments here, and connects to some address. */
  public Map<String, String> sharingOptions(InetSocketAddress endpoint) {
    return Map.of(
        "shared.location", "s3://" + BUCKET + "/shared",
        "shared.s3.endpoint", "http://" + hostAndPort(endpoint),
        "shared.s3.credentials-file", "" + credentials);
  }

  private static String hostAndPort(InetSocketAddress address) {
    return address.getAddress().getHostAddress() + ":" + address.getPort();
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
