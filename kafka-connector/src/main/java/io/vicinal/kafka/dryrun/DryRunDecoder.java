package io.vicinal.kafka.dryrun;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.formats.DecodingListener;
import io.vicinal.formats.KeyEvidence;
import io.vicinal.formats.Message;
import io.vicinal.formats.MessageDecoder;
import io.vicinal.formats.MessageFormat;
import io.vicinal.formats.Suggestion;
import io.vicinal.formats.TruncatedTable;
import io.vicinal.formats.UndecidedTombstone;
import io.vicinal.kafka.Preview;
import io.vicinal.kafka.embed.Unembedded;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/** Decodes messages as a reader with some format options would. For one thread. */
final class DryRunDecoder {
  private final Map<String, String> options;
  private final MessageDecoder decoder;
  private final Function<Message, Optional<Unembedded>> reader;
  private final Notes notes = new Notes();

  /**
   * Asks no registry.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION} for options that a reader
   *     would not start with
   */
  DryRunDecoder(
      Map<String, String> options, CollectionSchema schema, Preview preview, KeyEvidence keys) {
    this.options = options;
    this.decoder = MessageFormat.of(options).decoder(preview.messageSchema(schema), notes, keys);
    this.reader = preview.reader(schema, decoder);
  }

  /**
   * Decodes messages in their order.
   *
   * @throws VicinalException of what is no message's fault, such as a registry that is down
   */
  Reading read(List<Message> messages) {
    List<Outcome> first = messages.stream().map(this::outcome).toList();
    return new Reading(options, first.stream().map(this::reconsidered).toList());
  }

  /** A later row of the sample may have decided a tombstone. */
  private Outcome reconsidered(Outcome outcome) {
    return outcome.refusal().filter(UndecidedTombstone.class::isInstance).isPresent()
        ? outcome(outcome.message())
        : outcome;
  }

  /** As {@link #read}. */
  Outcome outcome(Message message) {
    notes.ignored.clear();
    notes.doubt = Optional.empty();
    notes.suggestions = List.of();
    try {
      Optional<Unembedded> change = reader.apply(message);
      return new Outcome(
          message,
          change,
          List.copyOf(notes.ignored),
          notes.doubt,
          Optional.empty(),
          notes.suggestions);
    } catch (VicinalException e) {
      // What stops a reader until an option is set is shown too, with that option.
      if (!(e instanceof TruncatedTable)
          && (e.code() != ErrorCode.INVALID_CONFIGURATION || notes.suggestions.isEmpty())) {
        requireBlamesMessage(e);
      }
      return new Outcome(
          message, Optional.empty(), List.of(), notes.doubt, Optional.of(e), notes.suggestions);
    }
  }

  /** The value of a message; empty for a tombstone, and for one that is not in the format. */
  Optional<Document> document(Message message) {
    return document(decoder, message);
  }

  static Optional<Document> document(MessageDecoder decoder, Message message) {
    return ifReadable(() -> decoder.fields(message)).map(Document::new);
  }

  /** A part of a message; empty also if it is not in the format. */
  static <T> Optional<T> ifReadable(Supplier<Optional<T>> part) {
    try {
      return part.get();
    } catch (VicinalException e) {
      requireBlamesMessage(e);
      return Optional.empty();
    }
  }

  private static void requireBlamesMessage(VicinalException error) {
    if (!Preview.blamesMessage(error)) {
      throw error;
    }
  }

  /** What the decoder has said of the present message. */
  private static final class Notes implements DecodingListener {
    final Set<String> ignored = new LinkedHashSet<>();
    Optional<String> doubt = Optional.empty();
    List<Suggestion> suggestions = List.of();

    @Override
    public void ignored(String field) {
      ignored.add(field);
    }

    @Override
    public void mayBeDelete(String warning, List<Suggestion> remedies) {
      if (doubt.isEmpty()) {
        doubt = Optional.of(warning);
        suggestions = remedies;
      }
    }

    @Override
    public void refused(List<Suggestion> remedies) {
      if (doubt.isEmpty()) {
        suggestions = remedies;
      }
    }
  }
}
