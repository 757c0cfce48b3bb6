package io.vicinal.flink.kafka;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Mutation;
import io.vicinal.flink.MutationConverter;
import io.vicinal.formats.ColumnAliases;
import io.vicinal.formats.KeyEvidence;
import io.vicinal.formats.Message;
import io.vicinal.formats.MessageDecoder;
import io.vicinal.formats.MessageFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Decodes messages for the collection that the sink has found. */
final class MessageConverter implements MutationConverter<Message> {
  private static final long serialVersionUID = 1L;

  private final MessageFormat format;
  private transient @Nullable MessageDecoder decoder;
  private transient @Nullable SteadyAliases aliases;

  MessageConverter(MessageFormat format) {
    this.format = format;
  }

  @Override
  public void open(CollectionSchema schema) {
    decoder = format.decoder(schema);
  }

  @Override
  public void open(CollectionSchema schema, KeyEvidence keys) {
    decoder = format.decoder(schema, keys, aliases == null ? ColumnAliases.NONE : aliases);
  }

  @Override
  public boolean useAliases(ColumnAliases offered) {
    aliases = new SteadyAliases(offered);
    return true;
  }

  @Override
  public Mutation convert(Message message) {
    return nextDecoder().decode(message);
  }

  @Override
  public Optional<Mutation> changeOf(Message message) {
    return nextDecoder().read(message);
  }

  @Override
  public Optional<String> origin(Message message) {
    return Optional.of(message.toString());
  }

  private MessageDecoder nextDecoder() {
    if (aliases != null) {
      aliases.refresh();
    }
    return Objects.requireNonNull(decoder, "not open");
  }

  /** Keeps aliases that another thread replaces the same for a whole message. */
  private static final class SteadyAliases implements ColumnAliases {
    private final ColumnAliases changing;
    private Map<List<String>, Map<String, String>> byParent = Map.of();

    SteadyAliases(ColumnAliases changing) {
      this.changing = changing;
    }

    void refresh() {
      byParent = changing.byParent();
    }

    @Override
    public Map<List<String>, Map<String, String>> byParent() {
      return byParent;
    }

    @Override
    public void unknownAmong(Map<?, ?> fields) {
      changing.unknownAmong(fields);
    }
  }
}
