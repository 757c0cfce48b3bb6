package io.vicinal.examples.flinksearch;

/**
 * What somebody wrote in a forum. Public, as Flink demands of what it sends between tasks.
 *
 * @param embedding of its text; never changed
 */
// Flink copies an array of floats at once, and a list number by number. Posts are never compared.
@SuppressWarnings("ArrayRecordComponent")
public record Post(String id, String forum, float[] embedding) {
  /** The cosine distance, as the collection computes it. */
  double distance(Post other) {
    return 1 - dot(other) / Math.sqrt(dot(this) * other.dot(other));
  }

  private double dot(Post other) {
    double sum = 0;
    for (int i = 0; i < embedding.length; i++) {
      sum += (double) embedding[i] * other.embedding[i];
    }
    return sum;
  }
}
