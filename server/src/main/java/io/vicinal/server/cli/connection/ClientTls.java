package io.vicinal.server.cli.connection;

import io.grpc.util.AdvancedTlsX509KeyManager;
import io.grpc.util.AdvancedTlsX509TrustManager;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.client.TlsFiles;
import java.io.IOException;
import java.security.GeneralSecurityException;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/** What the command line shows of itself over TLS, and whom it believes. */
final class ClientTls {
  private ClientTls() {}

  /**
   * A context for connections.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} when a file is not what it should
   *     be
   */
  static SSLContext context(TlsFiles files) {
    try {
      KeyManager[] identity = null;
      if (files.certificate().isPresent()) {
        AdvancedTlsX509KeyManager manager = new AdvancedTlsX509KeyManager();
        manager.updateIdentityCredentials(
            files.certificate().get().toFile(), files.key().orElseThrow().toFile());
        identity = new KeyManager[] {manager};
      }
      TrustManager[] trust = null;
      if (files.authorities().isPresent()) {
        AdvancedTlsX509TrustManager manager = AdvancedTlsX509TrustManager.newBuilder().build();
        manager.updateTrustCredentials(files.authorities().get().toFile());
        trust = new TrustManager[] {manager};
      }
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(identity, trust, null);
      return context;
    } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "cannot use the files of TLS that the address names: " + e.getMessage(),
          e);
    }
  }
}
