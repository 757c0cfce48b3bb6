package io.vicinal.api;

/**
 * A model that turns text into vectors, for connectors whose jars do not carry one. They find it
 * through {@link java.util.ServiceLoader}, create it once, and keep it as long as their process
 * runs. Thread safe.
 */
public interface TextEmbedding {
  /** The vector of a text: always the same for the same text, and of one dimension for all. */
  float[] embed(String text);
}
