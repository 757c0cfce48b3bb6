package io.vicinal.server;

import static io.vicinal.server.ChangingAddressesIT.POINTS;
import static io.vicinal.server.ChangingAddressesIT.eventually;
import static io.vicinal.server.ChangingAddressesIT.point;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.VectorCollection;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.testkit.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A machine that vanishes closes no connection. A stopped process stands in for it. */
@Tag("slow") // Starts three processes; ChangingAddressesIT has the other cases.
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs several loopback addresses")
class SilentAddressIT {
  private final Path folder;
  private final int raftPort = TestPorts.reserve();
  private final int flightPort = TestPorts.reserve();
  private final List<Process> processes = new ArrayList<>();

  SilentAddressIT(@TempDir Path folder) {
    this.folder = folder;
  }

  @AfterEach
  void stop() {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
  }

  @Test
  void aNodeIsFoundAtItsNewAddressWhileTheOldOneIsSilent() throws Exception {
    Files.writeString(folder.resolve("hosts"), "127.0.0.1 a\n127.0.0.2 b\n");
    start("a", "a", flightPort);
    Process b = start("b", "b", 0);
    String uri = "grpc://127.0.0.1:" + flightPort;
    eventually(() -> RemoteDatabase.connect(uri).close());
    try (RemoteDatabase a = RemoteDatabase.connect(uri)) {
      VectorCollection points = a.createCollection(POINTS);
      points.upsert(point(1));

      run("bash", "-c", "kill -STOP " + b.pid());
      run("cp", "-r", "b", "moved");
      Files.writeString(folder.resolve("hosts"), "127.0.0.1 a\n127.0.0.3 b\n");
      start("b", "moved", 0);

      // Of two nodes, a majority is both.
      eventually(() -> points.upsert(point(2)));
      assertThat(points.count(Optional.empty())).isEqualTo(2);
    }
  }

  private Process start(String name, String data, int flight) throws IOException {
    ProcessBuilder node =
        new ProcessBuilder(
            NodeProcess.LAUNCHER.toString(),
            "server",
            "--data=" + folder.resolve(data),
            "--port=0",
            "--flight-port=" + flight,
            "--set=cluster.node=" + name,
            "--set=cluster.members=a=a:%1$d,b=b:%1$d".formatted(raftPort));
    String hosts = " -Djdk.net.hosts.file=" + folder.resolve("hosts");
    node.environment().put("VICINAL_JAVA_OPTS", NodeProcess.JAVA_OPTIONS + hosts);
    Process process = node.redirectError(ProcessBuilder.Redirect.INHERIT).start();
    processes.add(process);
    return process;
  }

  private void run(String... command) throws Exception {
    assertThat(new ProcessBuilder(command).directory(folder.toFile()).start().waitFor()).isZero();
  }
}
