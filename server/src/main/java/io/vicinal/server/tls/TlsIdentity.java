package io.vicinal.server.tls;

import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.tls.CertificateFiles;
import io.vicinal.cluster.tls.ReloadingCredentials;
import io.vicinal.server.config.NodeConfiguration;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Instant;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * The certificate of a node, and those whose clients it believes, for what it listens with. The
 * files are read again when they have changed. Thread safe.
 */
public final class TlsIdentity implements AutoCloseable {
  /** How long a client may come back without showing its certificate again. */
  private static final int SESSION_SECONDS = 600;

  private final ReloadingCredentials credentials;

  private TlsIdentity(ReloadingCredentials credentials) {
    this.credentials = credentials;
  }

  /**
   * Reads the files.
   *
   * @param files with a certificate and its key at least
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION} when one is not there, or not
   *     what it should be
   */
  public static TlsIdentity open(NodeConfiguration.Tls files) {
    return new TlsIdentity(
        ReloadingCredentials.open(
            new CertificateFiles(
                files.certificate().orElseThrow(),
                files.key().orElseThrow(),
                files.clientAuthorities())));
  }

  /** Whether clients must show a certificate. */
  public boolean asksClients() {
    return credentials.trust().isPresent();
  }

  /** For the listener of REST. */
  public SSLContext forRest() {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(
          new KeyManager[] {credentials.identity()},
          credentials.trust().stream().toArray(TrustManager[]::new),
          null);
      context.getServerSessionContext().setSessionTimeout(SESSION_SECONDS);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java platform has TLS", e);
    }
  }

  /** For the listener of Arrow Flight. */
  public SslContext forFlight() {
    SslContextBuilder builder =
        GrpcSslContexts.configure(
                SslContextBuilder.forServer(credentials.identity()), SslProvider.JDK)
            .sessionTimeout(SESSION_SECONDS);
    credentials
        .trust()
        .ifPresent(clients -> builder.trustManager(clients).clientAuth(ClientAuth.REQUIRE));
    try {
      return builder.build();
    } catch (IOException e) {
      throw new IllegalStateException("every Java platform has TLS", e);
    }
  }

  /** See {@link ReloadingCredentials#expiry}. */
  public Instant expiry() {
    return credentials.expiry();
  }

  /** Looks at the files no more. */
  @Override
  public void close() {
    credentials.close();
  }
}
