package io.vicinal.protocol.search;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.Actions;
import io.vicinal.protocol.FlightCommand;
import io.vicinal.protocol.NearestProgress;
import io.vicinal.protocol.json.Json;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * The body or the result of {@link Actions#SEARCH} and {@link Actions#SEARCH_TABLE}: the length of
 * a JSON document (int32, little-endian), the document, and packed data.
 *
 * <p>A body has a {@link FlightCommand.NearestRequest} and {@link PackedVectors}; a result has a
 * {@link NearestProgress} and {@link PackedNeighbors}. For a table, the body has the whole {@link
 * FlightCommand}, and the result an Arrow schema message and a record batch message.
 */
public final class SearchMessage {
  private final byte[] message;
  private final int dataOffset;

  private SearchMessage(byte[] message, int dataOffset) {
    this.message = message;
    this.dataOffset = dataOffset;
  }

  /** The bytes of a message. */
  public static byte[] encode(Object document, ByteBuffer data) {
    byte[] json = Json.write(document);
    byte[] message = new byte[Integer.BYTES + json.length + data.remaining()];
    ByteBuffer.wrap(message).order(ByteOrder.LITTLE_ENDIAN).putInt(json.length).put(json).put(data);
    return message;
  }

  /**
   * A view of a message.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if the bytes are none
   */
  public static SearchMessage of(byte[] message) {
    int room = message.length - Integer.BYTES;
    int length = room < 0 ? -1 : ByteBuffer.wrap(message).order(ByteOrder.LITTLE_ENDIAN).getInt();
    if (length < 0 || length > room) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "a search message of "
              + message.length
              + " bytes; expected the length of a JSON document as a little-endian int32,"
              + " the document, and the data");
    }
    return new SearchMessage(message, Integer.BYTES + length);
  }

  /** The JSON document. */
  public byte[] document() {
    return Arrays.copyOfRange(message, Integer.BYTES, dataOffset);
  }

  /** What follows it, little-endian. */
  public ByteBuffer data() {
    return ByteBuffer.wrap(message).position(dataOffset).order(ByteOrder.LITTLE_ENDIAN);
  }
}
