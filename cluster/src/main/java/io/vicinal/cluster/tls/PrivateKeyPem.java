package io.vicinal.cluster.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decodes private keys in PKCS #8, and in PKCS #1 (RSA) and SEC 1 (EC), which Helm and cert-manager
 * write. The JDK reads only the first, which is a wrapper of the others (RFC 5208):
 *
 * <pre>SEQUENCE { INTEGER 0, AlgorithmIdentifier, OCTET STRING { key } }</pre>
 */
final class PrivateKeyPem {
  private static final Pattern KEY =
      Pattern.compile("-----BEGIN (RSA |EC |)PRIVATE KEY-----([^-]+)-----END \\1PRIVATE KEY-----");

  private static final int INTEGER = 0x02;
  private static final int OCTET_STRING = 0x04;
  private static final int SEQUENCE = 0x30;

  /** Marks a length byte of DER that says how many bytes of length follow. */
  private static final int LONG_FORM = 0x80;

  private PrivateKeyPem() {}

  /** The first key in a file, which must have the algorithm of a public key. */
  static PrivateKey decode(byte[] pem, PublicKey partner) throws GeneralSecurityException {
    Matcher found = KEY.matcher(new String(pem, US_ASCII));
    if (!found.find()) {
      throw new InvalidKeyException("it has no unencrypted private key");
    }
    byte[] key = Base64.getMimeDecoder().decode(found.group(2));
    if (!found.group(1).isEmpty()) {
      key = der(SEQUENCE, der(INTEGER, new byte[1]), algorithm(partner), der(OCTET_STRING, key));
    }
    return KeyFactory.getInstance(partner.getAlgorithm())
        .generatePrivate(new PKCS8EncodedKeySpec(key));
  }

  /** The first element of a SubjectPublicKeyInfo. Its length has the short form. */
  private static byte[] algorithm(PublicKey key) {
    byte[] info = key.getEncoded();
    int start = 2 + Math.max(0, Byte.toUnsignedInt(info[1]) - LONG_FORM);
    return Arrays.copyOfRange(info, start, start + 2 + info[start + 1]);
  }

  private static byte[] der(int tag, byte[]... parts) {
    int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    if (length > 0xFF) {
      out.write(LONG_FORM + 2);
      out.write(length >> Byte.SIZE);
    } else if (length >= LONG_FORM) {
      out.write(LONG_FORM + 1);
    }
    out.write(length);
    Arrays.stream(parts).forEach(out::writeBytes);
    return out.toByteArray();
  }
}
