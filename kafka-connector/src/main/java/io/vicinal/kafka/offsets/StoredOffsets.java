package io.vicinal.kafka.offsets;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VicinalException;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.internal.NodeConnection;
import io.vicinal.client.internal.WriterSession;
import io.vicinal.kafka.consumer.Arrival;
import io.vicinal.kafka.consumer.Brokers;
import io.vicinal.kafka.options.IngestOptions;
import io.vicinal.kafka.options.StartPosition;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads, initializes and moves the offsets that collections keep for a group. For one thread. */
public final class StoredOffsets {
  private static final Logger LOG = LoggerFactory.getLogger(StoredOffsets.class);

  private final IngestOptions options;
  private final NodeConnection node;
  private final Brokers brokers;
  private final Set<String> startedTopics = new HashSet<>();

  /** Gives access to the offsets of the group that the options name. */
  public StoredOffsets(IngestOptions options, NodeConnection node, Brokers brokers) {
    this.options = options;
    this.node = node;
    this.brokers = brokers;
  }

  /**
   * Sets the offsets of a stopped group. All are checked before the first is written, and a call
   * that fails can be repeated.
   *
   * @param moves the next offset to read in each partition
   * @param resets the partitions that begin at the start position again
   */
  public static void alter(
      IngestOptions options,
      Brokers brokers,
      Map<TopicPartition, Long> moves,
      Set<TopicPartition> resets) {
    try (NodeConnection node = new NodeConnection(options.node())) {
      new StoredOffsets(options, node, brokers).alter(moves, resets);
    }
  }

  private void alter(Map<TopicPartition, Long> moves, Set<TopicPartition> resets) {
    brokers.requireReadable(moves);
    if (!moves.isEmpty()) {
      // The worker is about to give the group offsets.
      registerInitialTopics();
    }
    List<TopicPartition> toReset =
        resets.stream().filter(each -> isKnown(continuity(each))).toList();
    List<Continuity> unknown =
        moves.keySet().stream().map(this::continuity).filter(each -> !isKnown(each)).toList();
    for (Continuity each : unknown) {
      boolean allMoved = moves.keySet().containsAll(brokers.partitions(each.partition().topic()));
      register(each, allMoved ? Map.of() : firstOffsets(each));
    }
    moves.forEach((partition, offset) -> change(partition, stored -> stored.movedTo(offset)));
    toReset.forEach(partition -> change(partition, Position::reset));
  }

  private void change(TopicPartition partition, UnaryOperator<Position> change) {
    PartitionWriter.claim(
        continuity(partition), collection(partition), new WriterSession(), change);
  }

  /** Whether release 0.1.0 began to read the topic for the group. */
  public static boolean isUpgraded(VectorCollection collection, String group, String topic) {
    return collection.lastCommitted(WriterIds.ofTopic(group, topic)) != 0
        && collection.lastCommitted(WriterIds.ofNewReader(group, topic)) == 0;
  }

  /** Returns the stored position of a partition. */
  public Position read(TopicPartition partition) {
    return Position.of(collection(partition).lastCommitted(writer(partition)));
  }

  /**
   * Fences the former owner of a partition, and finds out where it has come to.
   *
   * @throws VicinalException {@link ErrorCode#CONDITION_FAILED} if the topic cannot go on there
   */
  public PartitionWriter claim(TopicPartition partition, WriterSession session) {
    registerInitialTopics();
    Continuity continuity = continuity(partition);
    boolean first = startedTopics.add(partition.topic());
    if (!isKnown(continuity)) {
      register(continuity, firstOffsets(continuity));
    } else if (first
        && !options.start().equals(StartPosition.DEFAULT)
        && !read(partition).isReset()) {
      LOG.warn(
          "topic {}: resuming at the stored offsets of group {}; a start position applies only"
              + " on the first start",
          partition.topic(),
          Printable.of(options.group()));
    }
    return PartitionWriter.claim(
        continuity, collection(partition), session, stored -> resume(continuity, stored));
  }

  /** The offset at which {@link #claim} would start, with its errors. Writes nothing. */
  public long peek(TopicPartition partition) {
    Continuity continuity = continuity(partition);
    Long first = isKnown(continuity) ? null : firstOffsets(continuity).get(partition);
    return first != null ? first : resume(continuity, read(partition)).offset();
  }

  private Position resume(Continuity continuity, Position stored) {
    TopicPartition partition = continuity.partition();
    return stored.isReset()
        ? stored.movedTo(
            options.start().offsets(brokers, partition.topic()).getOrDefault(partition, 0L))
        : stored.advancedTo(continuity.start(stored));
  }

  /**
   * Resolves the start position of a topic that is new to the collection; empty for the earliest.
   */
  private Map<TopicPartition, Long> firstOffsets(Continuity continuity) {
    StartPosition start =
        options.start() instanceof StartPosition.ForInitialTopics limited
            ? limited.position()
            : options.start();
    if (start.equals(StartPosition.EARLIEST) || start.equals(StartPosition.DEFAULT)) {
      return Map.of();
    }
    String topic = continuity.partition().topic();
    if (hasLostOffsets(continuity)) {
      return offsetsAfterLoss(start, topic);
    }
    if (options.start() instanceof StartPosition.ForInitialTopics && !isFirstStart()) {
      return Map.of();
    }
    if (start instanceof StartPosition.IfGroupIsNew) {
      LOG.warn(
          "topic {}: skipping earlier messages because of auto.offset.reset. To read them, set"
              + " vicinal.start=earliest and reset the connector's offsets",
          topic);
    }
    return start.offsets(brokers, topic);
  }

  /** The start position was chosen for a former collection, and may not suit this one. */
  private Map<TopicPartition, Long> offsetsAfterLoss(StartPosition start, String topic) {
    String loss =
        Printable.of(
            "group %s has read it before, and collection %s has none of its offsets"
                .formatted(options.group(), options.collectionOf(topic)));
    if (start instanceof StartPosition.Latest) {
      throw new VicinalException(
          ErrorCode.CONDITION_FAILED,
          ("Cannot start topic %s at 'latest': %s, so rows could be missing. Start at 'earliest',"
                  + " or at the time or offsets of the collection's load")
              .formatted(topic, loss));
    }
    if (start instanceof StartPosition.IfGroupIsNew) {
      LOG.warn(
          "topic {}: {}. So auto.offset.reset has no effect, and reading begins at the earliest"
              + " offset; vicinal.start overrides that",
          topic,
          loss);
      return Map.of();
    }
    Map<TopicPartition, Long> offsets = start.offsets(brokers, topic);
    if (node.collection(options.collectionOf(topic)).count(Optional.empty()) == 0
        && !offsets.equals(StartPosition.EARLIEST.offsets(brokers, topic))) {
      throw new VicinalException(
          ErrorCode.CONDITION_FAILED,
          ("Cannot start topic %s at the start position: %s and no records, so earlier rows would"
                  + " be missing. Start at 'earliest', or load the collection first. To do without"
                  + " those rows, use a new group")
              .formatted(topic, loss));
    }
    LOG.warn(
        "topic {}: {}. Rows from before the start position are missing unless they were loaded;"
            + " a new group without a start position reads them",
        topic,
        loss);
    return offsets;
  }

  /**
   * Registers also the topics of other readers. Each reader does this before it can commit to the
   * group, so a topic that is unknown once the group has offsets is a later one.
   */
  private void registerInitialTopics() {
    if (options.start() instanceof StartPosition.ForInitialTopics start && isFirstStart()) {
      List<String> topics = brokers.topics().stream().filter(start.subscription()).toList();
      topics.stream()
          .map(topic -> continuity(new TopicPartition(topic, 0)))
          .filter(each -> !isKnown(each))
          .forEach(each -> register(each, firstOffsets(each)));
      startedTopics.addAll(topics);
    }
  }

  private boolean isFirstStart() {
    return startedTopics.isEmpty() && brokers.groupOffsets(options.group()).isEmpty();
  }

  /** The collection is asked last: another reader may just have registered the topic. */
  private boolean hasLostOffsets(Continuity continuity) {
    return brokers.groupOffsets(options.group()).keySet().stream()
            .anyMatch(each -> each.topic().equals(continuity.partition().topic()))
        && !isKnown(continuity);
  }

  /**
   * Stores the first offsets of all partitions, and then the topic's fingerprint. A partition that
   * is added or first claimed later therefore skips nothing.
   */
  private void register(Continuity continuity, Map<TopicPartition, Long> offsets) {
    if (isKnown(continuity)) {
      return;
    }
    offsets.forEach(this::storeIfAbsent);
    RemoteCollection collection = collection(continuity.partition());
    // First, since a fingerprint without it is the first release's.
    String mark = WriterIds.ofNewReader(options.group(), continuity.partition().topic());
    collection.commit(new TransactionId(mark, 1), List.of());
    store(collection, continuity.fingerprint());
  }

  private static void store(RemoteCollection collection, TransactionId transaction) {
    new WriterSession().commit(collection, transaction, id -> collection.commit(id, List.of()));
  }

  private void storeIfAbsent(TopicPartition partition, long offset) {
    Position stored = read(partition);
    if (offset == 0 || stored.number() != 0) {
      return;
    }
    try {
      store(collection(partition), stored.advancedTo(offset).transactionOf(writer(partition)));
    } catch (VicinalException e) {
      if (e.code() != ErrorCode.WRITER_REPLACED) {
        throw e;
      }
      LOG.info("{}: another reader has started first", Arrival.place(partition));
    }
  }

  private Continuity continuity(TopicPartition partition) {
    return Continuity.of(brokers, options.group(), partition);
  }

  private boolean isKnown(Continuity continuity) {
    return continuity.isKnownTo(collection(continuity.partition()));
  }

  private RemoteCollection collection(TopicPartition partition) {
    return node.collection(options.collectionOf(partition.topic()));
  }

  private String writer(TopicPartition partition) {
    return WriterIds.ofPartition(options.group(), partition);
  }
}
