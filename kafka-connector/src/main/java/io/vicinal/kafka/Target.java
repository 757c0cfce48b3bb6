package io.vicinal.kafka;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.VicinalException;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.internal.KnownSchema;
import io.vicinal.client.internal.NameHistory;
import io.vicinal.client.internal.WriterSession;
import io.vicinal.formats.ColumnAliases;
import io.vicinal.formats.KeyEvidence;
import io.vicinal.formats.TruncatedTable;
import io.vicinal.kafka.batch.Changes;
import io.vicinal.kafka.batch.ChunkReader;
import io.vicinal.kafka.batch.Decoding;
import io.vicinal.kafka.batch.DocumentMessages;
import io.vicinal.kafka.batch.ForeignFields;
import io.vicinal.kafka.batch.RecordChanges;
import io.vicinal.kafka.batch.SchemaChoice;
import io.vicinal.kafka.connection.Destination;
import io.vicinal.kafka.consumer.Arrival;
import io.vicinal.kafka.consumer.Brokers;
import io.vicinal.kafka.consumer.Feed;
import io.vicinal.kafka.documents.ChunkList;
import io.vicinal.kafka.embed.Embedding;
import io.vicinal.kafka.embed.TextFields;
import io.vicinal.kafka.offsets.StoredOffsets;
import io.vicinal.kafka.options.IngestOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Caches what an ingestion has learned of one collection, until that is replaced. */
final class Target<M> implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Target.class);

  private final Destination destination;
  private final IngestOptions options;
  private final Brokers brokers;
  private final Feed<M> feed;
  private final Embedding embedding;
  private final Optional<ChunkList> chunks;
  private final Supplier<Changes> records;
  private final int maxBytes;
  private final KeyEvidence keys;
  private final boolean namedByPattern;
  private final Set<String> topics = new TreeSet<>();
  private final WriterSession session = new WriterSession();
  private final NameHistory past = new NameHistory();
  private @Nullable KnownSchema decodedFor;
  private @Nullable SchemaChoice<M> decoding;

  Target(Destination destination, IngestOptions options, Brokers brokers, Feed<M> feed) {
    this.destination = destination;
    this.options = options;
    this.brokers = brokers;
    this.feed = feed;
    this.namedByPattern = !destination.name().equals(options.collection());
    this.embedding = new Embedding(options.embed(), feed.progress()::truncated);
    this.chunks = options.chunks();
    this.records = () -> new RecordChanges(embedding);
    this.maxBytes = options.batch().bytes();
    this.keys =
        KeyEvidence.in(
            destination::call,
            topic -> StoredOffsets.isUpgraded(destination.collection(), options.group(), topic));
  }

  Destination destination() {
    return destination;
  }

  WriterSession session() {
    return session;
  }

  /** Warns if a pattern gives this collection to several topics, such as two schemas' tables. */
  void noteTopic(String topic) {
    if (topics.add(topic) && topics.size() > 1 && namedByPattern) {
      LOG.warn(
          "topics {} all go to collection {}, where equal keys overwrite each other; ${topic} gives"
              + " each its own",
          topics,
          destination.name());
    }
  }

  /** Notes that the collection has the messages of a partition below an offset. */
  void committed(TopicPartition partition, long next) {
    keys.committed(partition.topic(), partition.partition(), next);
  }

  /** Refuses a truncate that would delete rows of other topics, or later rows of its own. */
  void requireOnlySource(String topic, TruncatedTable truncate) {
    int partitions = brokers.partitions(topic).size();
    if (partitions > 1) {
      throw truncate.impossible(
          "the topic has %d partitions, whose messages have no common order".formatted(partitions));
    }
    Set<String> others = new TreeSet<>(topics);
    brokers.groupOffsets(options.group()).keySet().forEach(each -> others.add(each.topic()));
    others.removeIf(
        each -> each.equals(topic) || !options.collectionOf(each).equals(destination.name()));
    if (!others.isEmpty()) {
      throw truncate.impossible("it also has the rows of the topics " + others);
    }
  }

  /** See {@link Ingestion#check}. */
  void check() {
    try {
      SchemaChoice<M> unused = presentDecoding();
    } catch (VicinalException e) {
      if (decoding == null || e.code() != ErrorCode.UNAVAILABLE) {
        throw e;
      }
      // The schema suits, but readers that start together alter it one at a time.
      LOG.info("the model will be named later: {}", e.getMessage());
      decoding = null;
    }
  }

  boolean hasUncheckedModel() {
    return decoding == null && embedding.isConfigured();
  }

  /** Asks the node for the schema. To be called for each batch. */
  SchemaChoice<M> presentDecoding() {
    RemoteCollection collection = destination.reopen();
    KnownSchema present = KnownSchema.of(collection);
    keys.refresh();
    if (decoding == null || !present.equals(decodedFor)) {
      past.followOrRestart(collection);
      embedding.follow(past.columns());
      embedding.warnOfIdleThreads(collection.name(), present.columns());
      if (!namedByPattern) {
        embedding.requireUse(present.columns());
      }
      decoding =
          DocumentMessages.of(present.columns(), chunks, embedding)
              .map(documents -> ofDocuments(documents, collection))
              .orElseGet(() -> new SchemaChoice<>(candidates(collection), records));
      decodedFor = present;
    }
    boolean altered =
        embedding.hasFieldsIn(present.columns())
            && embedding.register(present.columns(), destination);
    return altered ? presentDecoding() : decoding;
  }

  private SchemaChoice<M> ofDocuments(DocumentMessages documents, RemoteCollection collection) {
    KnownSchema present = KnownSchema.of(collection);
    Decoding<M> only =
        documents.decoding(feed, keys, past.aliasesOf(present.ids()), past.dropped().values());
    return new SchemaChoice<>(
        List.of(new SchemaChoice.Candidate<>(present, only, change -> true, 0)),
        () -> documents.changes(destination.name(), new ChunkReader(destination, present)));
  }

  /**
   * The present schema, the earlier ones with other names, and then the present one for messages
   * that have both a dropped attribute and a new column. If a computed vector was renamed, only the
   * schemas with its former name are of use.
   */
  private List<SchemaChoice.Candidate<M>> candidates(RemoteCollection collection) {
    KnownSchema present = KnownSchema.of(collection);
    List<KnownSchema> schemas = new ArrayList<>(past.withFormerNames(destination.collection()));
    schemas.add(0, present);
    schemas.removeIf(schema -> !embedding.hasFieldsIn(schema.columns()));
    KnownSchema first = schemas.isEmpty() ? present : schemas.remove(0);
    if (!first.equals(present)) {
      LOG.warn(
          "collection {} has dropped or renamed a vector field that is to be embedded; writing in"
              + " its schema {} until the options name a present field",
          destination.name(),
          first.id());
    }
    ForeignFields former = new ForeignFields(first.columns(), past.columns());
    List<SchemaChoice.Candidate<M>> candidates = new ArrayList<>();
    for (KnownSchema schema : schemas) {
      boolean otherKey = !schema.columns().key().names().equals(first.columns().key().names());
      candidates.add(
          new SchemaChoice.Candidate<>(
              schema,
              decoding(schema.columns(), Set.of()),
              change -> otherKey || former.firstIn(change, schema.columns()).isPresent(),
              schema.addedVectorBytes(collection)));
    }
    // Made last, so that its fields decide how texts are embedded.
    candidates.add(
        0,
        new SchemaChoice.Candidate<>(
            first,
            decoding(first.columns(), Set.of()),
            change -> true,
            first.addedVectorBytes(collection)));
    if (first.equals(present) && !past.dropped().isEmpty()) {
      candidates.add(
          new SchemaChoice.Candidate<>(
              first, decoding(first.columns(), past.dropped().keySet()), change -> true, 0));
    }
    return candidates;
  }

  /** Refuses the fields that only other schemas have, but for those that it leaves out. */
  private Decoding<M> decoding(CollectionSchema schema, Set<String> leftOut) {
    TextFields texts = embedding.fields(schema);
    ForeignFields foreign = new ForeignFields(schema, past.columns());
    CollectionSchema messages = foreign.addedTo(texts.messageSchema());
    Function<Arrival<M>, Optional<Mutation>> decoder =
        feed.decoder(messages, keys, ColumnAliases.NONE);
    Set<String> unread =
        leftOut.stream().filter(name -> !texts.isText(name)).collect(Collectors.toSet());
    Optional<String> renamedText =
        texts.unstored().stream()
            .filter(name -> foreign.hasColumn(name) && !past.dropped().containsKey(name))
            .findFirst();
    return new Decoding<>(
        schema,
        texts,
        arrival -> {
          Optional<Mutation> change = decoder.apply(arrival);
          if (renamedText.isPresent()
              && change.filter(each -> !(each instanceof Mutation.Delete)).isPresent()) {
            throw renamedText(arrival, renamedText.get());
          }
          Optional<String> field =
              change.flatMap(all -> foreign.firstIn(ForeignFields.without(all, leftOut), messages));
          if (field.isPresent()) {
            throw formerName(arrival, field.get());
          }
          return change.map(all -> ForeignFields.without(all, unread));
        },
        maxBytes);
  }

  /** The record would be written without its text, and so lose its vector. */
  private VicinalException renamedText(Arrival<M> arrival, String text) {
    return new VicinalException(
        ErrorCode.INVALID_RECORD,
        ("%s: the text to embed, '%s', has another name in collection %s now. Give the embed option"
                + " the column's present name, and set rename.%s to it")
            .formatted(arrival.place(), text, destination.name(), text));
  }

  private VicinalException formerName(Arrival<M> arrival, String field) {
    return new VicinalException(
        ErrorCode.INVALID_RECORD,
        ("%s: field '%s' is not in the schema that collection %s is written in, and no earlier one"
                + " takes the whole message. Set rename.%s to its column, with"
                + " rename.COLUMN=COLUMN if messages also have that name, or list it in"
                + " ignore-fields")
            .formatted(arrival.place(), field, destination.name(), field));
  }

  @Override
  public void close() {
    embedding.close();
  }
}
