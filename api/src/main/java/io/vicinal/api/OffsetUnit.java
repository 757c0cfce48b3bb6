package io.vicinal.api;

/** Says what the offsets of a {@link Highlight} count. A unit never splits a character. */
public enum OffsetUnit {
  /** UTF-16 code units, by which Java, JavaScript and C# index their strings. */
  UTF16,
  /** Code points, by which Python, jq and SQL do. */
  CODE_POINTS,
  /** Bytes of UTF-8, by which Go and Rust do. */
  UTF8
}
