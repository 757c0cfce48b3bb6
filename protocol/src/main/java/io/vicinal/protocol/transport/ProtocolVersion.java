package io.vicinal.protocol.transport;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Lists the versions of the protocol between clients and nodes. A client sends its version in the
 * header {@value #HEADER}, and the node answers in the forms that this version can read.
 *
 * <p>From {@link #EXTENSIBLE} on, a response may gain keys and values without a new version. A new
 * version is needed only where a client must understand something new to stay correct.
 */
public enum ProtocolVersion {
  /** Releases 0.1.0 and 0.2.0, whose Java clients refuse unknown keys. They send no version. */
  FIRST(1),
  /**
   * Release 0.3.0, whose Java client refuses unknown keys. It sends no version, and is recognized
   * by its {@link SchemaHeader}.
   */
  SCHEMA_IDS(2),
  /** Clients ignore the keys and values of responses that they do not know. */
  EXTENSIBLE(3);

  /** The name of the header, over Flight and REST. Its value is the number of a version. */
  public static final String HEADER = "x-vicinal-protocol";

  /** The version that the clients of this release send. */
  public static final ProtocolVersion CURRENT = EXTENSIBLE;

  private static final Pattern NUMBER = Pattern.compile("[0-9]{1,9}");

  private final int number;

  ProtocolVersion(int number) {
    this.number = number;
  }

  /**
   * The version in which to answer a call. A client that is newer than this node gets {@link
   * #CURRENT}.
   *
   * @param header the value of {@value #HEADER}, if the call has it
   * @param schemaHeader the value of the {@link SchemaHeader}, if the call has it
   */
  public static ProtocolVersion of(@Nullable String header, @Nullable String schemaHeader) {
    int sent = header != null && NUMBER.matcher(header).matches() ? Integer.parseInt(header) : 0;
    ProtocolVersion version = schemaHeader == null ? FIRST : SCHEMA_IDS;
    for (ProtocolVersion each : values()) {
      if (each.number > version.number && each.number <= sent) {
        version = each;
      }
    }
    return version;
  }

  /** The value of the header. */
  public String headerValue() {
    return Integer.toString(number);
  }

  /** Whether a client of this version reads all that a client of another version reads. */
  public boolean isAtLeast(ProtocolVersion other) {
    return number >= other.number;
  }
}
