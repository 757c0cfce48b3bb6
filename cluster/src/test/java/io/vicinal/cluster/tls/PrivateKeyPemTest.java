package io.vicinal.cluster.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.util.Arrays;
import java.util.Base64;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrivateKeyPemTest {
  @ParameterizedTest
  @CsvSource({"RSA, 1024, 26", "EC, 256, 28", "EC, 521, 25"})
  void wrapsATraditionalKeyAsTheJdkDoes(String algorithm, int bits, int wrapperBytes)
      throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
    generator.initialize(bits);
    KeyPair pair = generator.generateKeyPair();
    byte[] pkcs8 = pair.getPrivate().getEncoded();
    byte[] bare = Arrays.copyOfRange(pkcs8, wrapperBytes, pkcs8.length);
    String pem =
        "-----BEGIN %1$s PRIVATE KEY-----\n%2$s\n-----END %1$s PRIVATE KEY-----\n"
            .formatted(algorithm, Base64.getMimeEncoder().encodeToString(bare));

    assertThat(PrivateKeyPem.decode(pem.getBytes(US_ASCII), pair.getPublic()).getEncoded())
        .isEqualTo(pkcs8);
  }
}
