package io.vicinal.api;

/**
 * Says how the components of a vector field are stored. They are written, read and compared as
 * float32 either way. A field keeps the precision that it was created with.
 */
public enum Precision {
  /** Four bytes a component. The default. */
  FLOAT32,

  /**
   * Two bytes a component, of about three decimal digits. A write rounds each component to the
   * nearest float16, ties to even, and every read and search sees only the rounded value. It
   * refuses components beyond ±65,504 and, under {@link Metric#COSINE}, a vector that rounds to
   * zero. Queries are not rounded.
   */
  FLOAT16
}
