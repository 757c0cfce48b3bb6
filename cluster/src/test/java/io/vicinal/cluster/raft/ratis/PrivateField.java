package io.vicinal.cluster.raft.ratis;

import org.assertj.core.util.introspection.FieldSupport;

/** Looks into Ratis without {@link RatisInternals}, which is under test. */
final class PrivateField {
  private PrivateField() {}

  /** Follows a path of fields, as in {@code cache.openSegment}. */
  static <T> T read(Object owner, String path, Class<T> type) {
    return FieldSupport.extraction().fieldValue(path, type, owner);
  }
}
