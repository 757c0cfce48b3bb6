package io.vicinal.protocol.transaction;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.StoredFact;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Selects the writers that an admin deletes.
 *
 * <p>A deleted id can never be used again. So the ids that Vicinal's own clients choose, and that
 * no option changes, are reserved: a prefix skips them, and naming one is an error.
 *
 * @param writers whole ids
 * @param prefixes the beginnings of ids
 */
public record WriterSelection(List<String> writers, List<String> prefixes) {
  private static final Pattern RESERVED =
      Pattern.compile(
          String.join(
              "|",
              "(spark|import|python-shared|flink/truncate)-[0-9]{1,2}",
              CommitRequest.DELETING_WRITER + "[0-9]{1,2}",
              "spark-sync(-[0-9a-f-]{36})?",
              "(kafka-keys|flink-cdc):.*",
              StoredFact.WRITER));

  /** Refuses an empty selection, invalid ids and reserved ids. */
  public WriterSelection {
    writers = List.copyOf(writers);
    prefixes = List.copyOf(prefixes);
    if (writers.isEmpty() && prefixes.isEmpty()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "Cannot delete writers: none is selected. Give a 'writer' or a 'prefix'");
    }
    prefixes.forEach(TransactionId::checkWriter);
    for (String writer : writers) {
      TransactionId.checkWriter(writer);
      if (isReserved(writer)) {
        throw new VicinalException(
            ErrorCode.INVALID_ARGUMENT,
            ("Cannot delete writer '%s': later jobs need this id, and cannot choose another."
                    + " Delete the writers of finished streams and loaders instead")
                .formatted(writer));
      }
    }
  }

  private static boolean isReserved(String writer) {
    return RESERVED.matcher(writer).matches();
  }

  /** Whether a writer is selected. */
  public boolean contains(String writer) {
    return writers.contains(writer)
        || (prefixes.stream().anyMatch(writer::startsWith) && !isReserved(writer));
  }
}
