package io.vicinal.api;

import io.vicinal.api.internal.address.DroppedName;
import io.vicinal.api.internal.text.Unicode;
import java.util.regex.Pattern;

/** Which names collections, snapshots, fields, writers and owners may have. */
final class Names {
  private static final Pattern COLLECTION = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_-]{0,127}");
  private static final int LONGEST_FIELD = 1024;

  private static final Pattern SNAPSHOT = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_.-]{0,127}");

  private static final Pattern WRITER =
      Pattern.compile("[!-~]{1," + TransactionId.MAX_WRITER_LENGTH + "}");

  private Names() {}

  static void checkCollection(String name) {
    if (!COLLECTION.matcher(name).matches()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "collection name '"
              + name
              + "'; expected 1..128 letters, digits, '_' or '-', starting with a letter or digit");
    }
  }

  static void checkCollectionOrHidden(String name) {
    if (!StagedName.is(name) && !DroppedName.is(name)) {
      checkCollection(name);
    }
  }

  static void checkSnapshot(String name) {
    if (!SNAPSHOT.matcher(name).matches()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "snapshot name '"
              + name
              + "'; expected 1..128 letters, digits, '_', '-' or '.', starting with a letter or"
              + " digit");
    }
  }

  static void checkField(String name) {
    if (name.isEmpty() || name.length() > LONGEST_FIELD || !Unicode.isWellFormed(name)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "field name '" + name + "'; expected 1.." + LONGEST_FIELD + " characters of Unicode");
    }
  }

  static void checkWriter(String name) {
    checkPrintable("writer", name);
  }

  static void checkOwner(String name) {
    checkPrintable("owner", name);
  }

  private static void checkPrintable(String what, String name) {
    if (!WRITER.matcher(name).matches()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          what
              + " '"
              + name
              + "'; expected 1.."
              + TransactionId.MAX_WRITER_LENGTH
              + " printable ASCII characters without spaces");
    }
  }
}
