package io.vicinal.flink.kafka;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Mutation;
import io.vicinal.flink.MutationConverter;
import io.vicinal.formats.ColumnAliases;
import io.vicinal.formats.KeyEvidence;
import io.vicinal.formats.Message;
import io.vicinal.formats.MessageDecoder;
import io.vicinal.formats.MessageFormat;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Decodes messages for the collection that the sink has found. */
final class MessageConverter implements MutationConverter<Message> {
  private static final long serialVersionUID = 1L;

  private final MessageFormat format;
  private transient @Nullable MessageDecoder decoder;
  private transient @Nullable ColumnAliases aliases;

  MessageConverter(MessageFormat format) {
    this.format = format;
  }

  @Override
  public void open(CollectionSchema schema) {
    decoder = format.decoder(schema);
  }

  @Override
  public void open(CollectionSchema schema, KeyEvidence keys) {
    decoder = format.decoder(schema, keys, Objects.requireNonNullElse(aliases, ColumnAliases.NONE));
  }

  @Override
  public boolean useAliases(ColumnAliases offered) {
    aliases = offered;
    return true;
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
