package io.vicinal.gcs;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.time.Duration;
import org.apache.http.client.methods.HttpPut;
import org.apache.http.entity.ByteArrayEntity;
import org.apache.http.impl.client.CloseableHttpClient;
import org.apache.http.impl.client.HttpClients;
import org.junit.jupiter.api.Test;

class BoundedSendingTest {
  @Test
  void endsAnUploadToAServerThatReadsNothing() throws IOException {
    try (ServerSocket deaf = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        CloseableHttpClient client =
            HttpClients.custom()
                .disableAutomaticRetries()
                .setRequestExecutor(new BoundedSending(Duration.ofMillis(100)))
                .build()) {
      HttpPut upload = new HttpPut("http://127.0.0.1:" + deaf.getLocalPort());
      upload.setEntity(new ByteArrayEntity(new byte[64 << 20]));

      assertThatThrownBy(() -> client.execute(upload)).isInstanceOf(SocketException.class);
    }
  }
}
