package io.vicinal.core.remote;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Computes the one checksum that every store verifies before it accepts an object or a part. */
public final class ContentMd5 {
  private ContentMd5() {}

  /** The digest of a buffer, whose position stays. */
  public static byte[] of(ByteBuffer content) {
    try {
      MessageDigest digest = MessageDigest.getInstance("MD5");
      digest.update(content.duplicate());
      return digest.digest();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this Java has no MD5", e);
    }
  }
}
