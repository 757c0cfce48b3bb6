package io.vicinal.kafka.dryrun;

import io.vicinal.api.Mutation;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.formats.Message;
import io.vicinal.formats.Suggestion;
import io.vicinal.formats.TruncatedTable;
import io.vicinal.kafka.embed.Unembedded;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * What would become of a message.
 *
 * @param change empty if it is refused, or passed over
 * @param ignored its fields that go nowhere
 * @param doubt the reader's warning that it may be meant as a delete
 * @param suggestions those of the doubt, or else of the refusal
 */
record Outcome(
    Message message,
    Optional<Unembedded> change,
    List<String> ignored,
    Optional<String> doubt,
    Optional<VicinalException> refusal,
    List<Suggestion> suggestions) {
  private static final int SHOWN_CHARACTERS = 100;
  private static final int SHOWN_BYTES = 32;

  boolean fits() {
    return (refusal.isEmpty() || empties()) && doubt.isEmpty();
  }

  /** A decoder throws also a truncate that the reader would apply. */
  boolean empties() {
    return refusal.orElse(null) instanceof TruncatedTable truncate && truncate.isToBeApplied();
  }

  boolean isUpsert() {
    return change.flatMap(each -> written(each.change())).isPresent();
  }

  /** The record of an upsert, or the first chunk of a document. */
  private static Optional<VectorRecord> written(Mutation mutation) {
    if (mutation instanceof Mutation.Replace replace) {
      return replace.chunks().stream().findFirst();
    }
    return mutation instanceof Mutation.Upsert upsert
        ? Optional.of(upsert.record())
        : Optional.empty();
  }

  /**
   * Each option that is worth a try, with the values that are advised for it, which may be none. A
   * waiver is not: that the message fits then proves nothing.
   */
  Map<String, List<String>> advice() {
    Map<String, List<String>> advice = new LinkedHashMap<>();
    for (Suggestion each : suggestions) {
      if (each.kind() == Suggestion.Kind.READING) {
        List<String> values = advice.computeIfAbsent(each.option(), none -> new ArrayList<>());
        each.value().ifPresent(values::add);
      }
    }
    return advice;
  }

  /** The refusal without the message's place. */
  String reason() {
    String reason = refusal.map(VicinalException::getMessage).orElse("");
    String place = message + ": ";
    return reason.startsWith(place) ? reason.substring(place.length()) : reason;
  }

  /** One line: the kind of change and the id, or why there is none. */
  String verdict() {
    if (empties()) {
      return "empty the collection";
    }
    if (refusal.isPresent()) {
      return "refused: " + reason();
    }
    if (change.isEmpty()) {
      return "passed over";
    }
    Mutation mutation = change.get().change();
    if (mutation instanceof Mutation.Replace replace) {
      return written(replace)
          .map(first ->
              "replace a document by %d chunks, the first %s"
                  .formatted(replace.chunks().size(), first.id()))
          .orElse("remove the document of " + replace.id());
    }
    return kind(mutation) + " " + mutation.id();
  }

  private static String kind(Mutation mutation) {
    if (mutation instanceof Mutation.Partial) {
      return mutation instanceof Mutation.Merge ? "merge" : "patch";
    }
    return mutation instanceof Mutation.Upsert ? "upsert" : "delete";
  }

  /** The stored values for people, by column. */
  Map<String, String> values() {
    Map<String, String> values = new LinkedHashMap<>();
    Mutation mutation = change.map(Unembedded::change).orElse(null);
    change.flatMap(each -> written(each.change())).ifPresent(record -> add(record, values));
    if (mutation instanceof Mutation.Partial patch) {
      add(patch.changes(), values);
      new TreeSet<>(patch.removed()).forEach(column -> values.put(column, "null"));
    }
    change.ifPresent(each ->
        each.texts().forEach((field, text) -> values.put(field, "the vector of " + show(text))));
    return values;
  }

  private static void add(VectorRecord record, Map<String, String> values) {
    Stream.of(record.vectors(), record.sparseVectors(), record.attributes())
        .forEach(columns ->
            new TreeMap<String, Object>(columns)
                .forEach((column, value) -> values.put(column, show(value))));
  }

  private static String show(Object value) {
    if (value instanceof ByteBuffer bytes) {
      byte[] first = new byte[Math.min(bytes.remaining(), SHOWN_BYTES)];
      bytes.duplicate().get(first);
      String rest = first.length < bytes.remaining() ? "..." : "";
      return "%d bytes 0x%s%s".formatted(bytes.remaining(), HexFormat.of().formatHex(first), rest);
    }
    String text = value.toString();
    if (text.codePointCount(0, text.length()) > SHOWN_CHARACTERS) {
      text = text.substring(0, text.offsetByCodePoints(0, SHOWN_CHARACTERS)) + "...";
    }
    return value instanceof String ? "'" + text + "'" : text;
  }
}
