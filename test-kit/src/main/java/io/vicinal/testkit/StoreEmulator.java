package io.vicinal.testkit;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Runs an emulator of Azure Blob Storage or Google Cloud Storage on a free loopback port. */
public final class StoreEmulator implements AutoCloseable {
  /** The account of Azure's emulator, and the bucket of Google's. */
  public static final String NAME = "lake";

  /** The key of that account. */
  public static final String AZURE_KEY = "dGVzdC1zZWNyZXQ=";

  private final Process process;
  private final int port;

  private StoreEmulator(Process process, int port) {
    this.process = process;
    this.port = port;
  }

  /**
   * Installs an emulator unless it is there already, and returns when it listens.
   *
   * @param cloud {@code azure} or {@code gcs}
   */
  public static StoreEmulator start(String cloud, Path folder)
      throws IOException, InterruptedException {
    int port = TestPorts.reserve();
    Path script = Minio.script("store_emulators.py");
    Path log = folder.resolve("log");
    Process process =
        new ProcessBuilder("python3", "-B", "" + script, cloud, "" + port, "" + folder)
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    while (!listens(port)) {
      if (process.waitFor(50, TimeUnit.MILLISECONDS)) {
        throw new IOException("The emulator has not started: " + Files.readString(log));
      }
    }
    return new StoreEmulator(process, port);
  }

  private static boolean listens(int port) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return socket.isConnected();
    } catch (ConnectException e) {
      return false;
    }
  }

  /** Where it listens. */
  public URI endpoint() {
    return URI.create("http://127.0.0.1:" + port);
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
