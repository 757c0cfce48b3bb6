package io.vicinal.formats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCategory;
import io.vicinal.api.Mutation;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.formats.ChangeLog.Change;
import io.vicinal.formats.RandomTopic.KeyForm;
import io.vicinal.formats.RandomTopic.Shape;
import io.vicinal.formats.Serializers.Encoding;
import io.vicinal.formats.options.FormatOptions;
import io.vicinal.testkit.ExactDatabase;
import io.vicinal.testkit.Sample;
import io.vicinal.testkit.Seed;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.connect.storage.StringConverter;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/**
 * A topic that is read leaves the collection equal to its change log, or ends in a refusal. There
 * is no third outcome, but for the options that {@link Trial#cannotBeChecked} names, and a warning
 * where they say to drop the vector.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 20, unit = TimeUnit.MINUTES) // For the long form.
class ChangeLogPropertyTest {
  private static final String UNSET = "";

  /** The options that say how a topic is written. */
  private static final Map<String, List<String>> FORMATS =
      choices(
          "format= avro avro-confluent debezium-json debezium-avro-confluent",
          "key-format= string int32 int64 uuid json struct avro avro-confluent");

  /** Those that say which record a message changes, and how. */
  private static final Map<String, List<String>> MAPPINGS =
      choices(
          "id-field= id sku",
          "unknown-fields= ignore",
          "delete-field= isDeleted op __deleted",
          "delete-value= DELETE",
          "tombstones= delete fail ignore",
          "write-mode= patch",
          "replica-identity= full",
          "rename.Data.Vec= embedding");

  /** Those that only convert the values of a column, whatever the others say. */
  private static final Map<String, List<String>> VALUES =
      choices(
          "timestamp-unit= seconds millis micros nanos",
          "time-zone= UTC",
          "binary-encoding= base64 hex",
          "byte-order= little-endian big-endian",
          "json-strings= parse");

  /** Those that lift a check or repeat another for one field. */
  private static final Map<String, List<String>> EXCEPTIONS =
      choices(
          "decimal-handling= string",
          "ignore-fields= note",
          "implausible-times= keep",
          "timestamp-unit.at= seconds",
          "unavailable-value= __debezium_unavailable_value");

  private static final Map<String, List<String>> ALL = new TreeMap<>();

  static {
    List.of(FORMATS, MAPPINGS, VALUES, EXCEPTIONS).forEach(ALL::putAll);
  }

  private static final int TOPICS_OF_A_FORMAT = 10;

  private final FakeRegistry server = FakeRegistry.start();
  private final Serializers serializers = new Serializers(server);

  /** One for all readers, which would each spend most of their time on a client of HTTP. */
  private final Optional<SchemaRegistry> registry =
      new FormatOptions(Docs.options("format=avro-confluent", server.option()))
          .registry.map(SchemaRegistry::new);

  private final CapturedLog warnings = new CapturedLog();

  ChangeLogPropertyTest() throws IOException {}

  @AfterAll
  void stop() {
    warnings.close();
    server.close();
  }

  @Test
  void theTrueOptionsReadEveryTopicAlsoAcrossRestarts() {
    forEachTopic(
        Sample.of(1, 100),
        (trial, random) -> {
          for (Door door : trial.doors()) {
            Start start = random.nextBoolean() ? Start.NEW : Start.UPGRADED;
            Optional<String> refusal = trial.read(trial.topic.options(), door, start, random);
            assertThat(refusal.isPresent())
                .as("%s through %s: %s", trial.topic, door, refusal)
                .isEqualTo(trial.topic.isUnreadable());
          }
        });
  }

  @Test
  @Tag("slow") // combinationsAcrossAllOptionsGiveTheLogOrARefusal also reads with wrong options.
  void nearlyTrueOptionsGiveTheLogOrARefusal() {
    int[] succeeded = {0};
    forEachTopic(
        Sample.of(1, 3),
        (trial, random) -> {
          for (Map<String, String> options : combinations(trial.topic.options(), random)) {
            succeeded[0] += trial.succeeds(options, random) ? 1 : 0;
          }
        });
    assertThat(succeeded[0]).as("reads that were not refused").isGreaterThan(Sample.of(20, 200));
  }

  @Test
  void aTombstoneBeforeAnyEvidenceDeletesItsRecordOrIsRefused() {
    Seed.ofRun()
        .run(random -> {
          for (int i = 0; i < Sample.of(2, 100); i++) {
            readAfterAnUpgrade(KeyForm.TENANT, random);
            readAfterAnUpgrade(KeyForm.STRING_SERIALIZER, random);
          }
        });
  }

  private void readAfterAnUpgrade(KeyForm form, SplittableRandom random) {
    Trial trial =
        Stream.generate(() -> RandomTopic.random(form, random))
            .filter(topic -> topic.shape() == Shape.TOMBSTONES)
            .filter(topic -> topic.options().containsKey("id-field"))
            .map(Trial::new)
            .findFirst()
            .orElseThrow();
    Map<String, String> truth = trial.topic.options();

    assertThat(trial.read(truth, Door.BYTES, Start.UPGRADED, random).isPresent())
        .as("%s", trial.topic)
        .isEqualTo(form == KeyForm.TENANT);
    Optional<String> refusal = trial.read(truth, Door.BYTES, Start.UPGRADED_IN_FLINK, random);
    assertThat(refusal.isPresent() || form != KeyForm.TENANT).as("%s", trial.topic).isTrue();
  }

  /**
   * Every two options, and in the long form every four, take all their accepted values together.
   * Each combination reads a topic of which much of it is true: another would mostly end at its
   * first message, and show nothing.
   */
  @Test
  void combinationsAcrossAllOptionsGiveTheLogOrARefusal() {
    assertThat(FormatOptions.NAMES)
        .filteredOn(name -> !name.endsWith("-schema"))
        // This one gives up refusals by design; AmbiguitiesTest has its cases.
        .filteredOn(name -> !name.equals(FormatOptions.AMBIGUOUS_MESSAGES))
        // This one is for records of several topics; JsonMessagesTest has its cases.
        .filteredOn(name -> !name.equals(FormatOptions.DELETE_CLEARS))
        // These are for events that no log here has; each has a test of its own.
        .filteredOn(name -> !name.startsWith("absent-") && !name.equals(FormatOptions.TRUNCATE))
        .isSubsetOf(ALL.keySet());
    CoveringArray array =
        new CoveringArray(ALL, Sample.of(2, 4), ChangeLogPropertyTest::isAccepted);
    Seed.ofRun()
        .run(random -> {
          List<Map<String, String>> rows = array.rows(random);
          assertThat(array.uncovered(rows)).isEmpty();
          long read =
              rows.stream()
                  .map(ChangeLogPropertyTest::given)
                  .filter(options -> trialOf(options, random).succeeds(options, random))
                  .count();
          System.out.printf("%d across all options; %d read their topic%n", rows.size(), read);
        });
  }

  /** One of which the options can be checked. */
  private Trial trialOf(Map<String, String> options, SplittableRandom random) {
    Comparator<RandomTopic> byTruths = Comparator.comparingLong(topic -> truths(options, topic));
    while (true) {
      RandomTopic topic =
          topicsIn(options, random).limit(Sample.of(2, 8)).max(byTruths).orElseThrow();
      Trial trial =
          new Trial(
              Stream.generate(() -> topic.in(RowStyle.random(random)))
                  .limit(Sample.of(10, 50))
                  .max(byTruths)
                  .orElseThrow());
      if (!trial.cannotBeChecked(options)) {
        return trial;
      }
    }
  }

  private static long truths(Map<String, String> options, RandomTopic topic) {
    Map<String, String> truth = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    truth.putAll(topic.options());
    return ALL.keySet().stream()
        .filter(name -> Objects.equals(options.get(name), truth.get(name)))
        .count();
  }

  /** Each on a topic in the formats that it names, and with the true {@link #VALUES}. */
  @Test
  @Tag("slow") // Some 40,000 reads; the test across all options has every pair of them.
  void everyCombinationOfFormatsAndMappingsGivesTheLogOrARefusal() {
    long[] counts = {0, 0};
    List<Map<String, String>> mappings = CoveringArray.product(MAPPINGS);
    Seed.ofRun()
        .run(random -> {
          for (Map<String, String> formats : CoveringArray.product(FORMATS)) {
            List<Trial> trials =
                topicsIn(given(formats), random).limit(TOPICS_OF_A_FORMAT).map(Trial::new).toList();
            for (Map<String, String> mapping : mappings) {
              Map<String, String> options = new HashMap<>(mapping);
              options.putAll(formats);
              if (isAccepted(options)) {
                counts[0]++;
                Trial trial = trials.get(random.nextInt(trials.size()));
                options.putAll(trial.valueOptions());
                counts[1] += trial.succeeds(given(options), random) ? 1 : 0;
              }
            }
          }
        });
    System.out.printf("%d combinations, of which %d read their topic%n", counts[0], counts[1]);
    assertThat(counts[1]).isGreaterThan(200);
  }

  /**
   * Whether some combination that has these, of which some may be {@link #UNSET}, is accepted.
   * {@code MessageFormatTest} has the refusals of the others.
   */
  private static boolean isAccepted(Map<String, String> options) {
    boolean hasField = !options.getOrDefault("delete-field", UNSET).isEmpty();
    boolean hasValue = !options.getOrDefault("delete-value", UNSET).isEmpty();
    return options.getOrDefault("format", UNSET).startsWith("debezium")
        ? !hasField && !hasValue
        : !hasValue || !UNSET.equals(options.get("delete-field"));
  }

  private static Map<String, String> given(Map<String, String> combination) {
    Map<String, String> options = new HashMap<>(combination);
    options.values().removeIf(UNSET::equals);
    return options;
  }

  /** With keys in the named form too, where some producer writes that beside such values. */
  private static Stream<RandomTopic> topicsIn(
      Map<String, String> options, SplittableRandom random) {
    String format = options.getOrDefault("format", "json");
    String keys = options.get("key-format");
    boolean anyKeys = keys == null || (keys.equals("avro") && !format.equals("avro"));
    KeyForm[] forms =
        Stream.of(KeyForm.values())
            .filter(form ->
                anyKeys
                    ? !form.option.equals("avro") || format.equals("avro")
                    : form.option.equals(keys))
            .toArray(KeyForm[]::new);
    return Stream.generate(() -> RandomTopic.random(ChangeLog.anyOf(forms, random), random))
        .filter(topic -> format.equals(topic.options().get("format")));
  }

  @Test
  void followingTheAdviceOfEachRefusalLeadsToTheLog() {
    forEachTopic(
        Sample.of(1, 100),
        (trial, random) -> {
          if (!trial.topic.isUnreadable() && !trial.hasAvroKeyThatIsText()) {
            followAdvice(trial, random);
          }
        });
  }

  /** As a user does who starts with no options, and knows the topic only when asked about it. */
  private static void followAdvice(Trial trial, SplittableRandom random) {
    Map<String, String> truth = trial.topic.options();
    Map<String, String> options =
        trial.topic.encoding() == Encoding.AVRO ? Map.of("format", "avro") : Map.of();
    Set<Map<String, String>> tried = new HashSet<>();
    while (tried.add(options) && !trial.cannotBeChecked(options)) {
      Optional<String> refusal = trial.read(options, Door.BYTES, Start.NEW, random);
      if (refusal.isEmpty()) {
        return;
      }
      options = remedy(refusal.get(), truth).appliedTo(options);
      if (tried.contains(options)) {
        fail("%s: with %s no advice helps in: %s", trial.topic, options, refusal.get());
      }
    }
  }

  private static Advice remedy(String refusal, Map<String, String> truth) {
    Map<String, String> named = new HashMap<>(truth);
    named
        .keySet()
        .removeIf(option ->
            !refusal.matches("(?s).*the option '" + Pattern.quote(option) + "' (to )?name.*"));
    return Advice.in(refusal).stream()
        .filter(advice ->
            !advice.conditional() || truth.entrySet().containsAll(advice.options().entrySet()))
        .findFirst()
        .orElse(new Advice(named, true));
  }

  private void forEachTopic(int perKeyForm, BiConsumer<Trial, SplittableRandom> check) {
    Seed.ofRun()
        .run(random -> {
          for (int i = 0; i < perKeyForm; i++) {
            for (KeyForm form : KeyForm.values()) {
              check.accept(new Trial(RandomTopic.random(form, random)), random);
            }
          }
        });
  }

  /** The true options with one changed, with several, and with any {@link #VALUES}. */
  private static List<Map<String, String>> combinations(
      Map<String, String> truth, SplittableRandom random) {
    List<Map<String, String>> combinations = new ArrayList<>();
    ALL.forEach(
        (option, values) -> values.forEach(value -> combinations.add(with(truth, option, value))));
    combinations.removeIf(any -> random.nextInt(Sample.of(5, 1)) > 0);
    for (int i = Sample.of(4, 300); i > 0; i--) {
      Map<String, String> options = truth;
      for (Map.Entry<String, List<String>> option : ALL.entrySet()) {
        String other = option.getValue().get(random.nextInt(option.getValue().size()));
        options = random.nextInt(4) == 0 ? with(options, option.getKey(), other) : options;
      }
      combinations.add(options);
    }
    List<Map<String, String>> values = CoveringArray.product(VALUES);
    for (int i = 0; i < Sample.of(0, values.size()); i++) {
      Map<String, String> options = new HashMap<>(truth);
      options.putAll(values.get(i));
      combinations.add(given(options));
    }
    return combinations;
  }

  private static Map<String, String> with(Map<String, String> options, String name, String value) {
    Map<String, String> changed = new TreeMap<>(options);
    changed.keySet().removeIf(name::equalsIgnoreCase);
    if (!value.equals(UNSET)) {
      changed.put(name, value);
    }
    return changed;
  }

  /** Of lines that give the values of an option, the first of which is {@link #UNSET}. */
  private static Map<String, List<String>> choices(String... lines) {
    Map<String, List<String>> choices = new TreeMap<>();
    Docs.options(lines).forEach((name, values) -> choices.put(name, List.of(values.split(" "))));
    return choices;
  }

  /** Whether the decoder gets bytes, or what StringConverter and JsonConverter make of them. */
  private enum Door {
    BYTES,
    CONVERTERS
  }

  /** What readers know when the first tombstone comes. */
  private enum Start {
    /** All that the rows before it have shown. */
    NEW,
    /** Nothing: the first release has read those rows. They can be read again. */
    UPGRADED,
    /** Nothing, and only later rows can be read. */
    UPGRADED_IN_FLINK
  }

  /** The collection that outlasts the readers of a topic. It is written when it is asked. */
  private static final class Destination implements KeyEvidence.Calls {
    final List<Mutation> unwritten = new ArrayList<>();
    final Set<RecordId> ids = new HashSet<>();
    private final CollectionSchema schema;
    private @Nullable VectorCollection collection;

    Destination(CollectionSchema schema) {
      this.schema = schema;
    }

    @Override
    public <T> T call(Function<VectorCollection, T> step) {
      if (collection == null) {
        collection = new ExactDatabase().createCollection(CollectionSpec.of("c", schema));
      }
      for (Mutation change : unwritten) {
        collection.write(List.of(change));
        ids.add(change.id());
      }
      unwritten.clear();
      return step.apply(collection);
    }
  }

  /** The messages of one topic, to be read many times. */
  private final class Trial {
    final RandomTopic topic;
    final List<Message> messages;
    private final CollectionSchema schema;
    private final Map<RecordId, VectorRecord> expected;
    private final Map<String, String> schemas;

    Trial(RandomTopic topic) {
      this.topic = topic;
      this.messages = topic.messages(serializers);
      this.schema = topic.log().schema();
      this.expected = topic.log().records();
      this.schemas = Map.of("format", topic.avroSchema(), "key-format", topic.avroKeySchema());
    }

    Map<String, String> valueOptions() {
      Map<String, String> options = topic.options();
      options.keySet().retainAll(VALUES.keySet());
      return options;
    }

    List<Door> doors() {
      boolean convertible =
          (topic.encoding() == Encoding.JACKSON || topic.encoding() == Encoding.CONNECT_JSON)
              && Set.of("string", "json", "struct").contains(topic.keyForm().option)
              && topic.keyForm() != KeyForm.CONFLUENT_JSON_STRUCT;
      return convertible ? List.of(Door.values()) : List.of(Door.BYTES);
    }

    /** The false statements about this topic that no message of it can contradict. */
    boolean cannotBeChecked(Map<String, String> options) {
      boolean valueConfirmsKey =
          topic.repeatsId() && (topic.idField().equals("id") || options.containsKey("id-field"));
      // Protobuf has no null, by which a patch would remove a value.
      boolean lacksNulls =
          topic.encoding() == Encoding.CONFLUENT_PROTOBUF
              && !topic.shape().isDebezium()
              && options.containsKey("write-mode");
      boolean ignoresDeletes =
          topic.shape() == Shape.TOMBSTONES && "ignore".equals(options.get("tombstones"));
      String unit = options.getOrDefault("timestamp-unit.at", options.get("timestamp-unit"));
      boolean keepsWrongTimes =
          options.containsKey("implausible-times")
              && topic.style().time().isCount()
              && !Objects.equals(unit, topic.options().get("timestamp-unit"));
      return lacksNulls
          || keepsWrongTimes
          || ignoresDeletes
          || (!valueConfirmsKey && everyKeyFits(options.get("key-format")));
    }

    /** Whether the options say to ignore the vector, and the collection can do without. */
    private boolean dropsVector(Map<String, String> options) {
      return options.containsKey("unknown-fields")
          && topic.style().nested() != options.containsValue("embedding")
          && (topic.log().nullableVector() || options.containsKey("write-mode"));
    }

    /** Whether a format that is not the keys' makes other ids of all of them. */
    private boolean everyKeyFits(@Nullable String format) {
      KeyForm form = topic.keyForm();
      if (form == KeyForm.TENANT || form == KeyForm.NONE || form.option.equals(format)) {
        return form == KeyForm.TENANT;
      }
      return switch (String.valueOf(format)) {
        case "string" -> messages.stream().allMatch(message -> key(message)[0] != 0);
        case "int32" -> messages.stream().allMatch(message -> key(message).length == 4);
        case "int64" -> messages.stream().allMatch(message -> key(message).length == 8);
        case "uuid" -> messages.stream().allMatch(message -> key(message).length == 16);
        default -> hasAvroKeyThatIsText();
      };
    }

    /** The numbers from 16 to 63 are one printable byte in Avro, and some others UTF-8. */
    boolean hasAvroKeyThatIsText() {
      return topic.keyForm().option.equals("avro")
          && topic.log().keyType().isNumber()
          && messages.stream().anyMatch(message -> !KeyForms.isBinary(key(message)));
    }

    private static byte[] key(Message message) {
      return Objects.requireNonNull(message.key());
    }

    boolean succeeds(Map<String, String> options, SplittableRandom random) {
      List<Door> doors = doors();
      // Only a remembered row can contradict a user who says that keys are ids.
      Start start =
          "delete".equals(options.get("tombstones"))
              ? Start.NEW
              : ChangeLog.anyOf(Start.values(), random);
      return !cannotBeChecked(options)
          && read(options, doors.get(random.nextInt(doors.size())), start, random).isEmpty();
    }

    /**
     * Reads the topic with restarts at random offsets, and compares the collection with the log
     * unless that ends in a refusal.
     */
    Optional<String> read(
        Map<String, String> options, Door door, Start start, SplittableRandom random) {
      warnings.clear();
      Destination destination = destination(options);
      int meanRun = 1 << random.nextInt(5);
      boolean remembers = start == Start.NEW || !options.containsKey("id-field");
      try {
        FormatOptions parsed = new FormatOptions(complete(options));
        MessageDecoder decoder = null;
        for (Message message : messages) {
          boolean upgrades = !remembers && message.value() == null;
          remembers |= upgrades;
          if (decoder == null || upgrades || random.nextInt(meanRun) == 0) {
            decoder =
                new MessageDecoder(
                    parsed,
                    schema,
                    DecodingListener.NONE,
                    remembers ? KeyEvidence.in(destination) : KeyEvidence.inMemory(),
                    ColumnAliases.NONE,
                    parsed.registry.flatMap(unused -> registry));
          }
          decide(decoder, door, start, message).ifPresent(destination.unwritten::add);
        }
      } catch (VicinalException e) {
        if (e.category() != ErrorCategory.USER) {
          throw new AssertionError(topic + " with " + options, e);
        }
        return Optional.of(String.valueOf(e.getMessage()));
      }
      if (dropsVector(options)) {
        assertThat(warnings.lines())
            .as("%s with %s", topic, options)
            .anyMatch(line -> line.contains("'rename."));
      } else {
        compare(destination, options, door + ", " + start);
      }
      return Optional.empty();
    }

    private Optional<Mutation> decide(
        MessageDecoder decoder, Door door, Start start, Message message) {
      try {
        return read(decoder, door, message);
      } catch (UndecidedTombstone early) {
        int at = Math.toIntExact(message.offset());
        Stream<Message> rows =
            start == Start.UPGRADED_IN_FLINK
                ? messages.stream().skip(at).filter(each -> each.value() != null).limit(1)
                : messages.stream().limit(at);
        rows.forEach(row -> read(decoder, door, row));
        return Optional.of(early.change());
      }
    }

    private Optional<Mutation> read(MessageDecoder decoder, Door door, Message message) {
      return door == Door.BYTES
          ? decoder.read(message)
          : decoder.read(
              message,
              new StringConverter().toConnectData("t", message.key()).value(),
              serializers.convert(message.value()));
    }

    /** With the registry and the schemas that the formats ask for. */
    private Map<String, String> complete(Map<String, String> options) {
      Map<String, String> complete = new HashMap<>(options);
      for (String part : List.of("format", "key-format")) {
        String format = options.getOrDefault(part, UNSET);
        if (format.endsWith("confluent")) {
          complete.putAll(Docs.options(server.option()));
        } else if (format.equals("avro")) {
          complete.put(
              part.equals("format") ? "avro-schema" : "avro-key-schema", schemas.get(part));
        }
      }
      return complete;
    }

    /** Patches change records that exist: all do at first. */
    private Destination destination(Map<String, String> options) {
      Destination destination = new Destination(schema);
      ChangeLog log = topic.log();
      ChangeLog.Row filler = Objects.requireNonNull(log.changes().get(0).after());
      if (options.containsKey("write-mode")) {
        log.changes().stream()
            .map(Change::key)
            .distinct()
            .forEach(
                key -> destination.unwritten.add(new Mutation.Upsert(log.record(key, filler))));
      }
      return destination;
    }

    /** With patches, no record comes back once deleted. */
    private void compare(Destination destination, Map<String, String> options, String way) {
      Map<RecordId, VectorRecord> wanted = new HashMap<>(expected);
      for (Change change : topic.log().changes()) {
        if (change.after() == null && options.containsKey("write-mode")) {
          wanted.remove(topic.log().id(change.key()));
        }
      }
      List<VectorRecord> stored =
          destination.call(
              collection -> collection.get(List.copyOf(destination.ids), Projection.ALL));
      assertThat(stored)
          .as(() -> topic + ", through " + way + " with " + options)
          .containsExactlyInAnyOrderElementsOf(wanted.values());
    }
  }
}
