package io.vicinal.cluster.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * A key manager that presents the node's most recently loaded certificate. Thread safe.
 *
 * <p>A handshake asks for an alias, then for its certificate, then for its key. The previous
 * certificate is kept for a handshake that began before the reload.
 */
final class ReloadingKeyStore extends X509ExtendedKeyManager {
  /** The latest one first, then the former. */
  private volatile List<Credentials> known;

  ReloadingKeyStore(Credentials first) {
    known = List.of(first);
  }

  /** Called by one thread at a time. */
  void renew(Credentials latest) {
    known = List.of(latest, known.get(0));
  }

  Instant expiry() {
    return known.get(0).certificate().stream()
        .map(each -> each.getNotAfter().toInstant())
        .min(Instant::compareTo)
        .orElseThrow();
  }

  private String latest() {
    return alias(known.get(0));
  }

  private static String alias(Credentials credentials) {
    return credentials.certificate().get(0).getSerialNumber().toString();
  }

  private Optional<Credentials> of(String alias) {
    return known.stream().filter(each -> alias(each).equals(alias)).findFirst();
  }

  @Override
  public X509Certificate @Nullable [] getCertificateChain(String alias) {
    return of(alias).map(found -> found.certificate().toArray(X509Certificate[]::new)).orElse(null);
  }

  @Override
  public @Nullable PrivateKey getPrivateKey(String alias) {
    return of(alias).map(Credentials::key).orElse(null);
  }

  @Override
  public String[] getClientAliases(String keyType, Principal @Nullable [] issuers) {
    return new String[] {latest()};
  }

  @Override
  public String[] getServerAliases(String keyType, Principal @Nullable [] issuers) {
    return getClientAliases(keyType, issuers);
  }

  @Override
  public String chooseClientAlias(
      String[] keyTypes, Principal @Nullable [] issuers, @Nullable Socket socket) {
    return latest();
  }

  @Override
  public String chooseServerAlias(
      String keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
    return latest();
  }

  @Override
  public String chooseEngineClientAlias(
      String[] keyTypes, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
    return latest();
  }

  @Override
  public String chooseEngineServerAlias(
      String keyType, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
    return latest();
  }
}
