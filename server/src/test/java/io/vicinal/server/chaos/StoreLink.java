package io.vicinal.server.chaos;

import io.vicinal.testkit.Minio;
import io.vicinal.testkit.TestPorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;

/** The way by which the nodes of a trial reach their store. One thread cuts and restores it. */
interface StoreLink extends AutoCloseable {
  /** The options of the nodes. */
  Map<String, String> nodeOptions();

  /** The options of a client that no cut affects. */
  Map<String, String> directOptions();

  void cut() throws IOException;

  void restore() throws IOException;

  @Override
  void close() throws IOException;

  /** Leads to a folder through a symbolic link, which a cut leaves dangling. */
  record Mount(Path link, Path volume) implements StoreLink {
    private static final String LOCATION = "shared";

    static Mount create(Path folder) throws IOException {
      Mount mount = new Mount(folder.resolve("store-mount"), folder.resolve("store"));
      Files.createDirectories(mount.volume.resolve(LOCATION));
      mount.restore();
      return mount;
    }

    @Override
    public Map<String, String> nodeOptions() {
      return Map.of("shared.location", "file:" + link.resolve(LOCATION));
    }

    @Override
    public Map<String, String> directOptions() {
      return Map.of("shared.location", "file:" + volume.resolve(LOCATION));
    }

    @Override
    public void cut() throws IOException {
      pointAt(volume.resolveSibling("no-store"));
    }

    @Override
    public void restore() throws IOException {
      pointAt(volume);
    }

    private void pointAt(Path target) throws IOException {
      Path next = Files.createSymbolicLink(link.resolveSibling("store-mount.new"), target);
      Files.move(next, link, StandardCopyOption.ATOMIC_MOVE);
    }

    @Override
    public void close() {
      // The folder goes with the trial's other files.
    }
  }

  /** Leads to MinIO through a relay, which a cut has reset and refuse all connections. */
  record S3(Minio server, InetSocketAddress endpoint, Relay relay) implements StoreLink {
    /**
     * Starts the server.
     *
     * @param host an address of this process that all nodes can reach
     */
    static S3 start(Path folder, String host) throws IOException {
      Minio server = Minio.start(folder.resolve("store"));
      InetSocketAddress endpoint = new InetSocketAddress(host, TestPorts.reserve());
      S3 link =
          new S3(server, endpoint, new Relay(endpoint, server.address(), new Flow(), new Flow()));
      link.restore();
      return link;
    }

    @Override
    public Map<String, String> nodeOptions() {
      return server.sharingOptions(endpoint);
    }

    @Override
    public Map<String, String> directOptions() {
      return server.sharingOptions(server.address());
    }

    @Override
    public void cut() throws IOException {
      relay.close();
    }

    @Override
    public void restore() throws IOException {
      relay.listen();
    }

    @Override
    public void close() throws IOException {
      try (server) {
        relay.close();
      }
    }
  }
}
