package io.vicinal.formats;

import io.vicinal.api.ErrorCode;
import io.vicinal.formats.encoding.SchemaId.Part;
import io.vicinal.formats.options.FormatOptions;
import io.vicinal.formats.options.FormatOptions.KeyFormat;
import io.vicinal.formats.value.OptionValues;
import io.vicinal.formats.value.Refusal;
import io.vicinal.formats.value.Remedy;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Holds each topic to one spelling of its keys, where they give the ids and no option names their
 * format. To Kafka, {@code a} and {@code "a"} are two keys, in partitions that have no order
 * between them; decoded by their looks, they would be one record.
 */
final class KeySpellings {
  /** The {@link KeyEvidence} keeps these by name. */
  private enum Spelling {
    TEXT("plain text", KeyFormat.STRING),
    QUOTED("a quoted string", KeyFormat.JSON),
    OBJECT("a JSON object", KeyFormat.JSON),
    STRUCT("a printed struct", KeyFormat.STRUCT),
    REGISTERED("in a registry's format", KeyFormat.AVRO_CONFLUENT);

    final String words;
    final KeyFormat format;

    Spelling(String words, KeyFormat format) {
      this.words = words;
      this.format = format;
    }

    Remedy advice() {
      return Remedy.of(
          "%s if every key is to be read as %s",
          Remedy.set(FormatOptions.KEY_FORMAT, format), OptionValues.nameOf(format));
    }
  }

  private final KeyEvidence evidence;

  /** By topic. */
  private final Map<String, Spelling> accepted = new HashMap<>();

  KeySpellings(KeyEvidence evidence) {
    this.evidence = evidence;
  }

  /**
   * Refuses a key that is spelled unlike the first valid one of its topic.
   *
   * @param key as it came; one that a converter has decoded is in the format that its user named
   * @param plain what it was decoded to
   */
  void check(@Nullable Object key, Object plain, Message message) {
    String text;
    if (key instanceof byte[] bytes) {
      // Decoding shortens a key.
      text =
          plain instanceof String same && same.length() == bytes.length
              ? same
              : new String(bytes, StandardCharsets.UTF_8);
    } else if (key instanceof String converted) {
      text = converted;
    } else {
      return;
    }
    Spelling spelling = text.equals(plain) ? Spelling.TEXT : ofDecoded(text, plain, message);
    if (accepted.get(message.topic()) != spelling) {
      accept(spelling, text, message);
    }
  }

  /** Whether a reader has taken an id out of a key of the topic. */
  static boolean wereDecoded(KeyEvidence evidence, String topic) {
    return Stream.of(Spelling.values())
        .anyMatch(each -> each != Spelling.TEXT && evidence.cachedCount(fact(each, topic)) > 0);
  }

  private static Spelling ofDecoded(String text, Object plain, Message message) {
    if (text.startsWith("\0") || message.headers().containsKey(Part.KEY.header)) {
      return Spelling.REGISTERED;
    }
    return switch (KeyForms.ofText(text.replace("\ufeff", ""))) {
      case STRUCT -> Spelling.STRUCT;
      case JSON -> plain instanceof Map ? Spelling.OBJECT : Spelling.QUOTED;
      default -> Spelling.TEXT;
    };
  }

  /** Of two readers that start together, each stores before it asks again: one sees the other. */
  private void accept(Spelling spelling, String key, Message message) {
    refuseBesideOthers(spelling, key, message.topic());
    String fact = fact(spelling, message.topic());
    if (evidence.cachedCount(fact) == 0) {
      boolean looksLikeText = spelling != Spelling.TEXT && spelling != Spelling.REGISTERED;
      // Asked last: a reader stores the fact before its first record.
      if (looksLikeText
          && message.offset() > 0
          && evidence.hasRecords()
          && evidence.count(fact) == 0) {
        // This holds for every message of the topic, so none may become a dead letter for it.
        throw Refusal.withCode(
            ErrorCode.INVALID_CONFIGURATION,
            conflict(key, spelling, "earlier keys of the topic may be", Spelling.TEXT));
      }
      evidence.raise(fact, 1);
      evidence.refresh();
      refuseBesideOthers(spelling, key, message.topic());
    }
    accepted.put(message.topic(), spelling);
  }

  private void refuseBesideOthers(Spelling spelling, String key, String topic) {
    for (Spelling other : Spelling.values()) {
      if (other != spelling && evidence.cachedCount(fact(other, topic)) > 0) {
        throw Refusal.withCode(
            ErrorCode.INVALID_RECORD,
            conflict(key, spelling, "another key of the topic is", other));
      }
    }
  }

  private static String fact(Spelling spelling, String topic) {
    return "keys are spelled\n" + topic + "\n" + spelling.name();
  }

  /** Records that are stored under decoded keys would stay beside those of another format. */
  private static Remedy conflict(String key, Spelling spelling, String others, Spelling other) {
    Remedy remedy = other.advice();
    if (spelling.format != other.format) {
      String anew = other == Spelling.TEXT ? "" : " into an empty collection";
      remedy = remedy.or(Remedy.of("%s%s", spelling.advice(), anew));
    }
    return Remedy.of(
        "the key %s is %s, and %s %s, so two keys could name one record; expected %s, or %s to"
            + " name the id's field",
        Refusal.show(key),
        spelling.words,
        others,
        other.words,
        remedy,
        Remedy.option(FormatOptions.ID_FIELD));
  }
}
