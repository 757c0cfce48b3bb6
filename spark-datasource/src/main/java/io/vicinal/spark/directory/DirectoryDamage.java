package io.vicinal.spark.directory;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.io.DamageRemedy;
import java.util.function.Supplier;

/** Tells Spark's users what to do about a damaged file of a directory. */
final class DirectoryDamage {
  /** An append would keep the damaged segment. */
  private static final String REMEDY =
      "put the file back from a copy, or write the directory again in mode overwrite";

  private DirectoryDamage() {}

  /** Reads, and adds the remedy to an error of damage. */
  static <T> T advising(Supplier<T> reading) {
    return DamageRemedy.advising(REMEDY, reading);
  }

  /** An error with the remedy if it is one of damage, and otherwise itself. */
  static VicinalException advised(VicinalException error) {
    return error.code() == ErrorCode.DAMAGED_FILE ? DamageRemedy.added(error, REMEDY) : error;
  }
}
