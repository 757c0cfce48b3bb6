package io.vicinal.cluster.ratis;

import java.lang.reflect.Field;

/** Private fields of Ratis 3.3. A version that lacks one fails when the first log is opened. */
final class RatisFields {
  private RatisFields() {}

  static <T> T read(Object owner, String name, Class<T> type) {
    try {
      return type.cast(field(owner, name).get(owner));
    } catch (ReflectiveOperationException e) {
      throw missing(owner, name, e);
    }
  }

  static void write(Object owner, String name, Object value) {
    try {
      field(owner, name).set(owner, value);
    } catch (ReflectiveOperationException e) {
      throw missing(owner, name, e);
    }
  }

  private static Field field(Object owner, String name) throws NoSuchFieldException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  private static LinkageError missing(Object owner, String name, Exception cause) {
    return new LinkageError(
        "no access to field '"
            + name
            + "' of "
            + owner.getClass().getName()
            + "; expected Ratis 3.3",
        cause);
  }
}
