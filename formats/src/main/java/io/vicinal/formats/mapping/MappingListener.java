package io.vicinal.formats.mapping;

import io.vicinal.formats.value.Remedy;

/** Receives what a {@link FieldMapping} drops from a row. */
public interface MappingListener {
  /** Reports that an option drops a field. */
  void ignored(String field);

  /** Reports that a dropped field may mark the row as a delete. */
  void mayBeDelete(Remedy warning);
}
