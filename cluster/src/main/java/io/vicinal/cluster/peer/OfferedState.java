package io.vicinal.cluster.peer;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;

/**
 * The state of a shard that a node offers another to copy. It does not change until the offer ends.
 *
 * @param offer its name
 * @param files all of them, in the order in which they are to be written
 */
public record OfferedState(UUID offer, List<File> files) {
  /**
   * A file.
   *
   * @param directory the subdirectory it is in, empty for none
   * @param name its name there
   * @param bytes its length
   */
  public record File(String directory, String name, long bytes) {}

  /**
   * A part of a file that is asked for.
   *
   * @param offer the name of the offer
   * @param file one of its files
   * @param offset where the part begins; it ends with the file, or when the answer is long enough
   */
  public record Part(UUID offer, File file, long offset) {
    /** The body of a request of kind {@link PeerRequest.Kind#READ_STATE}. */
    public ByteBuffer encode() {
      return PeerJson.encode(this);
    }

    /** The inverse of {@link #encode}. */
    public static Part decode(ByteBuffer bytes) {
      return PeerJson.decode(bytes, Part.class);
    }
  }

  /** Copies the list. */
  public OfferedState {
    files = List.copyOf(files);
  }

  /** The names of the subdirectories that have files. */
  public List<String> subdirectories() {
    return files.stream().map(File::directory).filter(name -> !name.isEmpty()).distinct().toList();
  }

  /** The files of a subdirectory, or those of none for the empty name, in their order. */
  public List<File> filesIn(String directory) {
    return files.stream().filter(file -> file.directory().equals(directory)).toList();
  }

  /** The answer to a request of kind {@link PeerRequest.Kind#OFFER_STATE}. */
  public ByteBuffer encode() {
    return PeerJson.encode(this);
  }

  /** The inverse of {@link #encode}. */
  public static OfferedState decode(ByteBuffer bytes) {
    return PeerJson.decode(bytes, OfferedState.class);
  }
}
