package io.vicinal.cluster.tls;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.ErrorCode;
import io.vicinal.testkit.TestCertificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.PrivateKey;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReloadingCredentialsTest {
  private final TestCertificate node;
  private final TestCertificate next;
  private final CertificateFiles files;

  ReloadingCredentialsTest(@TempDir Path folder) throws IOException {
    node = TestCertificate.create(folder, "node");
    next = TestCertificate.create(folder, "next");
    Path authorities = Files.copy(node.certificate(), folder.resolve("authorities.pem"));
    files = new CertificateFiles(node.certificate(), node.key(), Optional.of(authorities));
  }

  @Test
  void readsTheFilesAgainWhenTheyHaveChanged() throws IOException {
    Credentials renewed = Credentials.read(filesOf(next.certificate(), next.key()));
    try (ReloadingCredentials credentials = ReloadingCredentials.open(files)) {
      replace(files.authorities().orElseThrow(), next.certificate());
      replace(files.key(), next.key());
      replace(files.certificate(), next.certificate());
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() -> assertThat(shown(credentials)).isEqualTo(renewed.key()));
      assertThat(credentials.trust().orElseThrow().getAcceptedIssuers())
          .containsExactlyElementsOf(renewed.certificate());
    }
  }

  private static PrivateKey shown(ReloadingCredentials credentials) {
    String alias = credentials.identity().chooseEngineServerAlias("EC", null, null);
    return credentials.identity().getPrivateKey(alias);
  }

  @Test
  void endsAHandshakeWithTheCertificateWithWhichItBegan() {
    Credentials first = Credentials.read(filesOf(node.certificate(), node.key()));
    Credentials second = Credentials.read(filesOf(next.certificate(), next.key()));
    ReloadingKeyStore shown = new ReloadingKeyStore(first);
    String alias = shown.chooseEngineServerAlias("EC", null, null);
    shown.renew(second);
    assertThat(shown.getCertificateChain(alias)).containsExactlyElementsOf(first.certificate());
    assertThat(shown.getPrivateKey(alias)).isEqualTo(first.key());
    assertThat(shown.chooseEngineServerAlias("EC", null, null)).isNotEqualTo(alias);
  }

  @Test
  void refusesWhatItCannotUse() throws IOException {
    Path absent = Path.of("absent.pem");
    refuses(absent, node.key(), "certificate is absent.pem, but there is no such file");
    refuses(node.key(), node.key(), "expected certificates in PEM");
    refuses(node.certificate(), absent, "key is absent.pem, but there is no such file");
    refuses(node.certificate(), node.certificate(), "but it has no unencrypted private key");
    refuses(node.certificate(), next.key(), "but it is not that of the certificate");
    Path empty = Files.writeString(files.authorities().orElseThrow(), "");
    refuses(files, "authorities is " + empty + ", but it has no certificate");
  }

  private static void refuses(Path certificate, Path key, String message) {
    refuses(filesOf(certificate, key), message);
  }

  private static void refuses(CertificateFiles files, String message) {
    assertRefused(
        ErrorCode.INVALID_CONFIGURATION, () -> ReloadingCredentials.open(files).close(), message);
  }

  private static CertificateFiles filesOf(Path certificate, Path key) {
    return new CertificateFiles(certificate, key, Optional.empty());
  }

  private static void replace(Path file, Path by) throws IOException {
    Files.copy(by, file, StandardCopyOption.REPLACE_EXISTING);
  }
}
