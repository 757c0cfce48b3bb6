package io.vicinal.cluster.peer;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * What nodes tell each other in JSON: records, by the names of their components. What a newer
 * release adds is passed over.
 */
public final class PeerJson {
  private static final ObjectMapper JSON =
      new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

  private PeerJson() {}

  public static ByteBuffer encode(Record value) {
    try {
      return ByteBuffer.wrap(JSON.writeValueAsBytes(value));
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  public static <T extends Record> T decode(ByteBuffer bytes, Class<T> type) {
    byte[] array = new byte[bytes.remaining()];
    bytes.duplicate().get(array);
    try {
      return JSON.readValue(array, type);
    } catch (IOException e) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "another node sent what is no " + type.getSimpleName() + ": " + e.getMessage(),
          e);
    }
  }
}
