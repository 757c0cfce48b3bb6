package io.vicinal.cluster.peer;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * What nodes tell each other about the versions of entries. Immutable.
 *
 * @param node who says it
 * @param supported the newest version that its release applies
 * @param promised the version below which it never goes back; the receiver is to promise the same
 * @param agreed the version that all nodes have promised, as far as it knows
 * @param members the nodes that it knows of
 */
public record VersionMessage(
    String node, int supported, int promised, int agreed, List<String> members) {
  /** The body of a request of kind {@link PeerRequest.Kind#VERSIONS}, or its answer. */
  public ByteBuffer encode() {
    return PeerJson.encode(this);
  }

  /** The inverse of {@link #encode}. */
  public static VersionMessage decode(ByteBuffer bytes) {
    return PeerJson.decode(bytes, VersionMessage.class);
  }
}
