package io.vicinal.formats;

import java.util.List;

/** Is told, while a row is decoded, what a caller may want to show of it. */
public interface DecodingListener {
  /** Hears nothing. */
  DecodingListener NONE = new DecodingListener() {};

  /** An option drops this field. */
  default void ignored(String field) {}

  /** The row may be meant as a delete, and is not read as one. The warning names the remedies. */
  default void mayBeDelete(String warning, List<Suggestion> remedies) {}

  /** The message is about to be refused, with an error that advises these options. */
  default void refused(List<Suggestion> remedies) {}
}
