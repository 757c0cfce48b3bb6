package io.vicinal.kafka;

import static io.vicinal.kafka.Books.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Existing;
import io.vicinal.api.SchemaChange;
import io.vicinal.kafka.cli.RunningCommand;
import io.vicinal.testkit.Sample;
import io.vicinal.testkit.Seed;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs a pipeline through random events. After each, the collection must come to equal the source's
 * model, by itself or through the remedy in the error of a reader that stopped.
 */
@ExtendWith(Platform.Shared.class)
class LifeCycleTest {
  enum Kind {
    COMMAND,
    CONNECT
  }

  private enum Event {
    ADD_COLUMN,
    DROP_COLUMN,
    WIDEN_COLUMN,
    RENAME_STORED_COLUMN,
    RESCALE,
    RESTART,
    RESTART_WITHOUT_STATE,
    RECREATE_COLLECTION,
    ROLL_BACK,
    SWITCH_ALIAS,
    BULK_LOAD,
    RESTORE_SOURCE
  }

  private static final int SAMPLED_EVENTS = 2;

  /** Every sample has one of these, which release 0.2.0 missed on a quiet topic. */
  private static final Set<Event> REPLACEMENTS =
      EnumSet.of(Event.RECREATE_COLLECTION, Event.ROLL_BACK, Event.SWITCH_ALIAS);

  @ParameterizedTest
  @EnumSource
  void theCollectionEqualsTheSourceAfterEveryEvent(Kind kind, Platform platform) {
    Seed.ofRun()
        .run(random -> {
          List<Event> events = new ArrayList<>();
          for (int round = 0; round < 2; round++) {
            List<Event> all = new ArrayList<>(List.of(Event.values()));
            Collections.shuffle(all, new Random(random.nextLong() + kind.name().hashCode()));
            events.addAll(all);
          }
          if (Collections.disjoint(events.subList(0, SAMPLED_EVENTS), REPLACEMENTS)) {
            Event next = events.stream().filter(REPLACEMENTS::contains).findFirst().orElseThrow();
            Collections.swap(events, SAMPLED_EVENTS - 1, events.indexOf(next));
          }
          try (Run run = new Run(kind, platform.topic(SourceTable.PARTITIONS), random)) {
            run.settle();
            events.subList(0, Sample.of(SAMPLED_EVENTS, events.size())).forEach(run::undergo);
          }
        });
  }

  /** The readers write to an alias, which has the topic's name. */
  private static final class Run implements AutoCloseable {
    private final Kind kind;
    private final Books books;
    private final SplittableRandom random;
    private final SourceTable source;
    private final List<Event> history = new ArrayList<>();
    private Pipeline pipeline;
    private int collections;
    private int groups;
    private int readers = 2;

    /** Stays in the configuration after its bulk load, until an error advises against it. */
    private Optional<String> position = Optional.empty();

    Run(Kind kind, Books books, SplittableRandom random) {
      this.kind = kind;
      this.books = books;
      this.random = random;
      this.source = new SourceTable(books, random);
      switchAlias();
      this.pipeline = start();
    }

    void undergo(Event event) {
      history.add(event);
      if (random.nextInt(3) == 0) {
        // The event then meets messages in flight, and otherwise a quiet topic.
        source.write();
      }
      switch (event) {
        case ADD_COLUMN -> source.addColumn();
        case DROP_COLUMN -> source.dropColumn();
        case WIDEN_COLUMN -> source.widenColumn();
        case RENAME_STORED_COLUMN -> writeWhileRenamed();
        case RESCALE -> restart(() -> readers = readers % SourceTable.PARTITIONS + 1);
        case RESTART -> restart(source::write);
        case RESTART_WITHOUT_STATE -> forgetOffsets();
        case RECREATE_COLLECTION -> {
          books.platform().database().dropCollection(collection().name());
          createCollection();
        }
        case ROLL_BACK -> rollBack();
        case SWITCH_ALIAS -> switchAlias();
        case BULK_LOAD -> bulkLoad();
        case RESTORE_SOURCE -> source.restore();
      }
      settle();
    }

    /** The producers go on with the former name. */
    private void writeWhileRenamed() {
      settle();
      List<Attribute> stored = books.collection().schema().attributes();
      String column = stored.get(random.nextInt(stored.size())).name();
      alter(List.of(new SchemaChange.Rename(column, "renamed")));
      source.write();
      eventually()
          .until(() ->
              !pipeline.failures().isEmpty()
                  || partitions()
                      .allMatch(each -> books.stored(group(), each) == source.end(each)));
      alter(List.of(new SchemaChange.Rename("renamed", column)));
    }

    private void alter(List<? extends SchemaChange> changes) {
      books.platform().database().updateSchema(collection().name(), changes);
    }

    private void forgetOffsets() {
      if (pipeline instanceof Pipeline.Connector connector) {
        connector.changeOffsets("DELETE", null);
      } else {
        restart(() -> groups++);
      }
    }

    private void rollBack() {
      settle();
      String name = collection().name();
      String snapshot = "s" + history.size();
      books.collection().createSnapshot(snapshot, Optional.empty());
      source.write();
      settle();
      books.platform().database().restoreCollection(name + "@" + snapshot, name, Existing.REPLACED);
    }

    private void bulkLoad() {
      pipeline.close();
      switchAlias();
      books.collection().upsert(source.records());
      String ends =
          partitions()
              .mapToObj(each -> books.name() + ":" + each + ":" + source.end(each))
              .collect(Collectors.joining(","));
      source.write();
      position = Optional.of(ends);
      pipeline = start();
    }

    void settle() {
      eventually()
          .pollInSameThread()
          .untilAsserted(() -> {
            pipeline.failures().stream().findFirst().ifPresent(this::follow);
            partitions()
                .forEach(each ->
                    assertThat(books.stored(group(), each))
                        .as("offset of partition %d after %s", each, history)
                        .isEqualTo(source.end(each)));
            assertThat(rows()).as("after %s", history).isEqualTo(source.rows());
          });
    }

    private void follow(String error) {
      if (error.contains("A group of another name without a start position")) {
        restart(() -> {
          groups++;
          position = Optional.empty();
          switchAlias();
        });
      } else if (error.contains("Start at 'earliest'")) {
        restart(() -> position = Optional.empty());
      } else if (error.contains("expected a whole number within int32")) {
        CollectionSchema stored = books.collection().schema();
        alter(
            source.schema().attributes().stream()
                .filter(column -> stored.findAttribute(column.name()).isPresent())
                .map(column -> new SchemaChange.Widen(column.name(), column.type()))
                .toList());
        restart(() -> {});
      } else if (error.contains("unknown field")) {
        List<Attribute> all = source.schema().attributes();
        restart(() ->
            collection()
                .alter(schema ->
                    schema.withAttributes(all.subList(schema.attributes().size(), all.size()))));
      } else if (error.contains("again to read from there") || error.contains("no collection")) {
        pipeline.restartFailed();
      } else {
        throw new IllegalStateException("no remedy after " + history + " in: " + error);
      }
    }

    private void restart(Runnable meanwhile) {
      pipeline.close();
      meanwhile.run();
      pipeline = start();
    }

    private Pipeline start() {
      boolean classic = random.nextBoolean();
      if (kind == Kind.COMMAND) {
        List<String> flags = new ArrayList<>(List.of("--group=" + group()));
        position.ifPresent(at -> flags.add("--start=" + at));
        if (!classic) {
          flags.add(RunningCommand.CONSUMER_PROTOCOL);
        }
        return new Pipeline.Commands(books, readers, flags);
      }
      Map<String, String> properties = new HashMap<>();
      properties.put("consumer.override.group.id", group());
      properties.put("tasks.max", Integer.toString(readers));
      position.ifPresent(at -> properties.put("vicinal.start", at));
      if (!classic) {
        properties.put("consumer.override.group.protocol", "consumer");
      }
      return new Pipeline.Connector(books, properties);
    }

    private void switchAlias() {
      collections++;
      createCollection();
    }

    private void createCollection() {
      collection().createCollection(source.schema());
      books.platform().setAlias(books.name(), collection().name());
    }

    private Books collection() {
      return new Books(books.platform(), books.name() + "-v" + collections);
    }

    private String group() {
      return books.name() + "-g" + groups;
    }

    private static IntStream partitions() {
      return IntStream.range(0, SourceTable.PARTITIONS);
    }

    private Map<String, Map<String, Long>> rows() {
      Map<String, Map<String, Long>> rows = new TreeMap<>();
      books
          .records()
          .forEach((id, record) -> {
            Map<String, Long> row = new HashMap<>();
            record
                .attributes()
                .forEach((name, value) -> row.put(name, ((Number) value).longValue()));
            rows.put(id, row);
          });
      return rows;
    }

    @Override
    public void close() {
      pipeline.close();
      books.platform().dropCollections();
    }
  }
}
