package io.vicinal.flink.kafka;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Mutation;
import io.vicinal.flink.MutationConverter;
import io.vicinal.formats.DecodingListener;
import io.vicinal.formats.KeyEvidence;
import io.vicinal.formats.Message;
import io.vicinal.formats.MessageDecoder;
import io.vicinal.formats.MessageFormat;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Decodes messages for the collection that the sink has found. */
final class MessageConverter implements MutationConverter<Message> {
  private static final long serialVersionUID = 1L;

  private final MessageFormat format;
  private transient @Nullable MessageDecoder decoder;
  private transient @Nullable DecodingListener listener;

  MessageConverter(MessageFormat format) {
    this.format = format;
  }

  @Override
  public void open(CollectionSchema schema) {
    decoder = format.decoder(schema);
  }

  @Override
  public void open(CollectionSchema schema, KeyEvidence keys) {
    decoder =
        format.decoder(schema, Objects.requireNonNullElse(listener, DecodingListener.NONE), keys);
  }

  @Override
  public void reportUnknownFields(Consumer<Set<?>> sink) {
    listener =
        new DecodingListener() {
          @Override
          public void unknownAmong(Set<?> fields) {
            sink.accept(fields);
          }
        };
  }

  @Override
  public Mutation convert(Message message) {
    return Objects.requireNonNull(decoder, "not open").decode(message);
  }

  @Override
  public Optional<Mutation> changeOf(Message message) {
    return Objects.requireNonNull(decoder, "not open").read(message);
  }

  @Override
  public Optional<String> origin(Message message) {
    return Optional.of(message.toString());
  }
}
