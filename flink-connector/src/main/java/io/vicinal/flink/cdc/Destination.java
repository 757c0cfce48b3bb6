package io.vicinal.flink.cdc;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.Mutation;
import io.vicinal.api.Printable;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.flink.InvalidRecordHandler;
import io.vicinal.flink.MutationConverter;
import io.vicinal.flink.VicinalSink;
import io.vicinal.flink.VicinalSinkBuilder;
import io.vicinal.flink.columns.VectorOptions;
import io.vicinal.flink.connection.CollectionWatch;
import io.vicinal.flink.connection.KnownCollection;
import io.vicinal.flink.connection.Patience;
import io.vicinal.flink.connection.RetryingClient;
import io.vicinal.flink.connection.Target;
import io.vicinal.flink.table.VicinalTableOptions;
import java.io.Serializable;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.flink.api.common.operators.MailboxExecutor;
import org.apache.flink.cdc.common.event.TableId;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.configuration.Configuration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Where the tables of a pipeline go, and how: the options of its sink.
 *
 * @param options as the pipeline has them
 * @param zone of timestamps that have none
 */
record Destination(Configuration options, ZoneId zone) implements Serializable {
  private static final Logger LOG = LoggerFactory.getLogger(Destination.class);

  /** The attribute of type json that takes the columns which have none of their own. */
  static final ConfigOption<String> EXTRA_COLUMNS =
      ConfigOptions.key("sink.extra-columns").stringType().noDefaultValue();

  static final ConfigOption<NullVectors> NULL_VECTORS =
      ConfigOptions.key("sink.null-vectors")
          .enumType(NullVectors.class)
          .defaultValue(NullVectors.INVALID);

  static final ConfigOption<Types> TYPES =
      ConfigOptions.key("sink.types").enumType(Types.class).defaultValue(Types.FLEXIBLE);

  static final ConfigOption<UnannouncedColumns> UNANNOUNCED_COLUMNS =
      ConfigOptions.key("sink.unannounced-columns")
          .enumType(UnannouncedColumns.class)
          .defaultValue(UnannouncedColumns.FAIL);

  static final ConfigOption<Truncation.Reaction> TRUNCATE =
      ConfigOptions.key("sink.truncate")
          .enumType(Truncation.Reaction.class)
          .defaultValue(Truncation.Reaction.FAIL);

  static final ConfigOption<InvalidRecords> INVALID_RECORDS =
      ConfigOptions.key(VicinalTableOptions.INVALID_RECORDS.key())
          .enumType(InvalidRecords.class)
          .defaultValue(InvalidRecords.FAIL);

  /** The keys of the options that a pipeline may leave out, but for those of vectors. */
  static final List<String> OPTIONAL =
      Stream.concat(
              VicinalTableOptions.OF_EVERY_SINK.stream(),
              Stream.of(EXTRA_COLUMNS, NULL_VECTORS, TYPES, UNANNOUNCED_COLUMNS, TRUNCATE))
          .map(ConfigOption::key)
          .toList();

  /** What becomes of rows that can never be written. */
  enum InvalidRecords {
    FAIL,
    SKIP
  }

  /** What a row means that has null for a vector. */
  enum NullVectors {
    /** It cannot be written, unless the field is nullable. */
    INVALID,
    /** Its key has no record. */
    DELETE
  }

  /** Says what becomes of a row with more fields than the source has announced columns. */
  enum UnannouncedColumns {
    FAIL,
    /** The fields at its end are left out. */
    IGNORE
  }

  /** The types of new attributes. */
  enum Types {
    /** Those that still hold a column when its scale grows, or it gains a zone or a field. */
    FLEXIBLE,
    /** Those of Flink SQL. */
    EXACT
  }

  /** Refuses illegal values now, and not when the first row comes. */
  static Destination of(Map<String, String> options, ZoneId zone) {
    Destination destination = new Destination(Configuration.fromMap(options), zone);
    destination.vectors().forEach(Destination::warnIfIdle);
    destination.unannouncedColumns();
    destination.nullVectors();
    destination.types();
    destination.truncate();
    destination.extraColumns();
    destination.builder("any", row -> new Mutation.Delete(RecordId.of(0))).build();
    return destination;
  }

  private static void warnIfIdle(String column, VectorOptions vector) {
    if (vector.dimension() == null) {
      String prefix = Printable.of(VectorOptions.PREFIX + column);
      LOG.warn("The options '{}.*' have no effect without '{}.dimension'", prefix, prefix);
    }
  }

  /** The name of a table's collection. */
  static String collection(TableId table) {
    return table.getTableName();
  }

  /** The hash by which Flink CDC sends all rows of a table to one subtask. */
  static int hash(TableId table) {
    return collection(table).hashCode() & Integer.MAX_VALUE;
  }

  Map<String, VectorOptions> vectors() {
    return VectorOptions.parse(options.toMap());
  }

  Optional<Attribute> extraColumns() {
    return options.getOptional(EXTRA_COLUMNS).map(name -> new Attribute(name, ScalarType.JSON));
  }

  NullVectors nullVectors() {
    return options.get(NULL_VECTORS);
  }

  UnannouncedColumns unannouncedColumns() {
    return options.get(UNANNOUNCED_COLUMNS);
  }

  Truncation.Reaction truncate() {
    return options.get(TRUNCATE);
  }

  Types types() {
    return options.get(TYPES);
  }

  /** A pipeline changes its collections itself, so its names are those of the current schema. */
  <T> VicinalSink<T> sink(String collection, MutationConverter<T> converter, String schemaTag)
      throws InterruptedException {
    VicinalSinkBuilder<T> sink = builder(collection, converter).setSchemaTag(schemaTag);
    try (RetryingClient calls = calls(collection, null)) {
      calls.run(now -> now.knownUuid().ifPresent(uuid -> sink.setSchema(uuid, now.schemaId())));
    }
    return sink.build();
  }

  private <T> VicinalSinkBuilder<T> builder(String collection, MutationConverter<T> converter) {
    return VicinalTableOptions.<T>sinkBuilder(options)
        .setCollection(collection)
        .setConverter(converter)
        .setInvalidRecordHandler(
            switch (options.get(INVALID_RECORDS)) {
              case FAIL -> InvalidRecordHandler.fail();
              case SKIP -> InvalidRecordHandler.skip();
            });
  }

  /**
   * Calls to a collection.
   *
   * @param absent what it is created with if there is none
   */
  RetryingClient calls(String collection, @Nullable CollectionSchema absent) {
    return new RetryingClient(target(collection, absent), patience());
  }

  /** Starts to watch a collection that has no writer now. */
  CollectionWatch watch(KnownCollection known, MailboxExecutor mailbox) {
    String reaction = options.get(VicinalTableOptions.ON_REPLACED_COLLECTION).name();
    CollectionWatch watch =
        new CollectionWatch(
            target(known.name(), null),
            List.of(known),
            CollectionWatch.Reaction.valueOf(reaction),
            known.tag());
    watch.start(patience(), mailbox);
    return watch;
  }

  private Target target(String collection, @Nullable CollectionSchema absent) {
    return Target.of(
        options.get(VicinalTableOptions.URI),
        options.get(VicinalTableOptions.API_KEY),
        collection,
        absent == null ? null : CollectionSpec.of(collection, absent));
  }

  private Patience patience() {
    return new Patience(
        options.get(VicinalTableOptions.RETRY_TIMEOUT),
        options.get(VicinalTableOptions.REQUEST_TIMEOUT));
  }
}
