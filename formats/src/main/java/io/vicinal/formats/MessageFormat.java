package io.vicinal.formats;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.formats.options.FormatOptions;
import java.io.Serializable;
import java.util.List;
import java.util.Map;

/**
 * How the messages of a topic are written, and how their fields become those of a collection.
 * Immutable. Its serialized form holds the registry's credentials.
 *
 * <table>
 *   <caption>Options</caption>
 *   <tr><td>{@code format}<td>{@code json} (default), {@code avro}, {@code avro-confluent}, {@code
 *       debezium-json}, {@code debezium-avro-confluent}; {@code protobuf-confluent} and
 *       {@code json-confluent} are other names of {@code avro-confluent}, which reads all three
 *   <tr><td>{@code id-field}<td>the field that holds the id; default: the key is the id
 *   <tr><td>{@code key-format}<td>{@code string}, {@code int32}, {@code int64}, {@code json},
 *       {@code avro-confluent}; default: plain text, and for Debezium that of the value
 *   <tr><td>{@code rename.FIELD}<td>the field of the collection that FIELD of a message fills;
 *       FIELD may be a path, as in {@code data[0].embedding}
 *   <tr><td>{@code delete-field}<td>a flag that makes a row a delete, as {@code __deleted} does
 *   <tr><td>{@code tombstones}<td>{@code delete} (default), {@code fail}, {@code ignore}
 *   <tr><td>{@code unknown-fields}<td>{@code fail} (default), {@code ignore}
 *   <tr><td>{@code write-mode}<td>{@code upsert} (default), {@code patch}, {@code merge}
 *   <tr><td>{@code delete-clears}<td>the columns that a delete among merges clears, or all
 *   <tr><td>{@code timestamp-unit}<td>{@code seconds}, {@code millis}, {@code micros}, {@code
 *       nanos}: of timestamps that come as bare numbers; default: those are refused
 *   <tr><td>{@code time-zone}<td>of timestamps in text that have no offset; default: refused
 *   <tr><td>{@code binary-encoding}<td>{@code base64} (default), {@code hex}: of bytes in strings
 *   <tr><td>{@code byte-order}<td>{@code little-endian} (default), {@code big-endian}: of vectors
 *   <tr><td>{@code replica-identity}<td>{@code default}, {@code full}: of a PostgreSQL table
 *   <tr><td>{@code avro-schema}<td>the writer's schema, for {@code avro}
 *   <tr><td>{@code registry-url}<td>of the schema registry, or several with commas between them
 *   <tr><td>{@code registry-*}<td>its credentials and stores, as docs/kafka/registry.md lists them
 *   <tr><td>{@code unavailable-value}<td>Debezium's {@code unavailable.value.placeholder}
 *   <tr><td>{@code absent-columns}<td>{@code fail}, {@code clear}: for a column that a message
 *       lacks; default: a table's row without its text fails
 *   <tr><td>{@code absent-records}<td>{@code fail}, {@code warn}, {@code ignore}: for an update
 *       that lacks values and has no record; default: the renewal of an expired record fails
 *   <tr><td>{@code truncate}<td>{@code fail} (default), {@code apply}, {@code ignore}
 *   <tr><td>{@code ambiguous-messages}<td>{@code fail}; {@code warn} reads them as release 0.1.0
 * </table>
 */
public final class MessageFormat implements Serializable {
  private static final long serialVersionUID = 1L;

  @SuppressWarnings("serial") // Map.copyOf gives a serializable one.
  private final Map<String, String> options;

  private MessageFormat(Map<String, String> options) {
    this.options = Map.copyOf(options);
  }

  /**
   * The format that options describe. Asks no registry.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION} for an option that is unknown,
   *     missing, of no use with the others, or has a value that it cannot have
   */
  public static MessageFormat of(Map<String, String> options) {
    FormatOptions unused = new FormatOptions(options);
    return new MessageFormat(options);
  }

  /** The names of all options but those that end in a FIELD. Every reader offers these. */
  public static List<String> optionNames() {
    return FormatOptions.ALL_NAMES;
  }

  /** The values that an option can have; empty if it is free text. */
  public static List<String> choices(String option) {
    return new FormatOptions(Map.of()).choicesByOption.getOrDefault(option, List.of());
  }

  /**
   * A decoder of messages for a collection. Asks no registry. What it learns of a topic's keys is
   * lost with it, and a tombstone that precedes every row deletes by its key; see {@link
   * #decoder(CollectionSchema, KeyEvidence)}.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION} if a field is renamed to one
   *     that the collection lacks, or the trust store or key store cannot be read
   */
  public MessageDecoder decoder(CollectionSchema schema) {
    return decoder(schema, DecodingListener.NONE);
  }

  /** As {@link #decoder(CollectionSchema)}, for a caller that shows what is lost. */
  public MessageDecoder decoder(CollectionSchema schema, DecodingListener listener) {
    return decoder(schema, listener, KeyEvidence.inMemory());
  }

  /** As {@link #decoder(CollectionSchema)}, for a reader that writes to the collection. */
  public MessageDecoder decoder(CollectionSchema schema, KeyEvidence evidence) {
    return decoder(schema, DecodingListener.NONE, evidence);
  }

  /** As {@link #decoder(CollectionSchema)}, with both. */
  public MessageDecoder decoder(
      CollectionSchema schema, DecodingListener listener, KeyEvidence evidence) {
    return new MessageDecoder(
        new FormatOptions(options), schema, listener, evidence, ColumnAliases.NONE);
  }

  /** As {@link #decoder(CollectionSchema, KeyEvidence)}, which also knows renamed columns. */
  public MessageDecoder decoder(
      CollectionSchema schema, KeyEvidence evidence, ColumnAliases aliases) {
    return new MessageDecoder(
        new FormatOptions(options), schema, DecodingListener.NONE, evidence, aliases);
  }
}
