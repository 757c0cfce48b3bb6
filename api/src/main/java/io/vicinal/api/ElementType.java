package io.vicinal.api;

/**
 * The declared type of the components of a vector field: the type in which tables show them. They
 * are compared as float32 whatever it is, and stored in the field's {@link Precision}.
 */
public enum ElementType {
  /** Half precision, which float32 holds exactly. Engines that lack the type show float32. */
  FLOAT16,
  /** Single precision. */
  FLOAT32,
  /** Double precision; values are rounded to float32 when they are written. */
  FLOAT64
}
