package io.vicinal.server.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCategory;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.server.chaos.NameHistory.Target;
import io.vicinal.server.chaos.NameHistory.Use;
import io.vicinal.testkit.history.HistoryRun;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads through every node by the names that a {@link RenameClient} changes, and finds
 * out which collection each call has reached.
 *
 * <p>Each collection has a marker record, which every read asks for. Each write has an id of its
 * own, so the final records show where it went. A read also asks for the last acknowledged write,
 * and must find it if both reached the same collection.
 */
final class NameClients {
  private static final Map<RecordId, Target> MARKERS =
      Map.of(RecordId.of(-1), Target.FIRST, RecordId.of(-2), Target.SECOND);

  /** A client keeps a name for so many calls on average, so also after the name has changed. */
  private static final int CALLS_PER_NAME = 12;

  private final NameHistory history = new NameHistory();
  private final RenameClient renames;
  private final Deadlines deadlines;
  private final Queue<Use> uses = new ConcurrentLinkedQueue<>();
  private final Map<RecordId, Write> writes = new ConcurrentHashMap<>();
  private final Queue<Read> reads = new ConcurrentLinkedQueue<>();
  private final AtomicLong ids = new AtomicLong();
  private volatile RecordId lastWritten = RecordId.of(0);

  /** A write that was not refused. */
  private record Write(String what, String name, long began, long ended) {}

  private record Read(Use use, RecordId wanted, boolean found) {}

  private NameClients(Balancer balancer, Deadlines deadlines) {
    this.renames = new RenameClient(balancer, history);
    this.deadlines = deadlines;
  }

  /** Creates the two collections. */
  static NameClients create(Member through, Balancer balancer, Deadlines deadlines) {
    NameClients clients = new NameClients(balancer, deadlines);
    try (VectorDatabase database = through.connectPatiently()) {
      for (Map.Entry<String, Target> each : clients.renames.names().entrySet()) {
        VectorCollection created =
            database.createCollection(new CollectionSpec(each.getKey(), HistoryRun.schema(), 1));
        long marker = each.getValue() == Target.FIRST ? -1 : -2;
        Clients.untilServed(() -> created.upsert(List.of(Clients.record(marker))));
      }
    }
    return clients;
  }

  RenameClient renames() {
    return renames;
  }

  /** A client of a node, for one thread. Each run makes one call. */
  Runnable client(String node, VectorDatabase database, Random random) {
    return new Client(node, database, random);
  }

  private final class Client implements Runnable {
    private final String node;
    private final VectorDatabase database;
    private final Random random;
    private String name = "";
    private @Nullable VectorCollection handle;

    Client(String node, VectorDatabase database, Random random) {
      this.node = node;
      this.database = database;
      this.random = random;
    }

    @Override
    public void run() {
      VectorCollection collection = handle;
      if (collection == null || random.nextInt(CALLS_PER_NAME) == 0) {
        chooseName();
        return;
      }
      boolean isWrite = random.nextBoolean();
      String what =
          "a %s through %s at %s"
              .formatted(
                  isWrite ? "write" : "read",
                  node,
                  LocalTime.now(ZoneOffset.UTC).truncatedTo(ChronoUnit.MILLIS));
      long began = System.nanoTime();
      try {
        if (isWrite) {
          write(collection, what, began);
        } else {
          read(collection, what, began);
        }
      } catch (VicinalException e) {
        if (e.code() == ErrorCode.UNKNOWN_COLLECTION) {
          uses.add(
              new Use(
                  what + " (" + e.getMessage() + ")", name, Target.NONE, began, System.nanoTime()));
          // The name may pass to the other collection, or be gone for good.
          if (random.nextBoolean()) {
            chooseName();
          }
        } else if (!Clients.isOfFault(e)) {
          throw e;
        }
      }
    }

    /** Keeps the old name if the node does not know the new one. */
    private void chooseName() {
      List<String> names = renames.names().keySet().stream().sorted().toList();
      String next = names.get(random.nextInt(names.size()));
      try {
        handle = deadlines.watch("a description", () -> database.collection(next));
        name = next;
      } catch (VicinalException e) {
        if (e.code() != ErrorCode.UNKNOWN_COLLECTION && !Clients.isOfFault(e)) {
          throw e;
        }
      }
    }

    private void write(VectorCollection collection, String what, long began) {
      VectorRecord record = Clients.record(ids.incrementAndGet());
      try {
        deadlines.watch("a write by name", () -> collection.upsert(List.of(record)));
        writes.put(record.id(), new Write(what, name, began, System.nanoTime()));
        lastWritten = record.id();
      } catch (VicinalException e) {
        if (e.category() != ErrorCategory.UNKNOWN_OUTCOME) {
          throw e;
        }
        writes.put(record.id(), new Write(what, name, began, NameHistory.NEVER));
      }
    }

    private void read(VectorCollection collection, String what, long began) {
      RecordId wanted = lastWritten;
      List<RecordId> asked = Stream.concat(MARKERS.keySet().stream(), Stream.of(wanted)).toList();
      List<RecordId> found =
          deadlines.watch("a read by name", () -> collection.get(asked, Projection.ALL)).stream()
              .map(VectorRecord::id)
              .toList();
      Use use = new Use(what, name, identify(found), began, System.nanoTime());
      uses.add(use);
      reads.add(new Read(use, wanted, found.contains(wanted)));
    }
  }

  private static Target identify(List<RecordId> records) {
    List<Target> marked = records.stream().filter(MARKERS::containsKey).map(MARKERS::get).toList();
    assertThat(marked).as("the markers of a renamed collection").hasSize(1);
    return marked.get(0);
  }

  /** Checks all calls once they have ended; returns the figures, for people. */
  String check(Member member, Collection<String> problems) {
    String changes = renames.finish();
    Map<RecordId, Target> stored = stored(member, problems);
    writes.forEach((id, write) -> {
      Target reached = stored.get(id);
      if (reached != null) {
        uses.add(new Use(write.what(), write.name(), reached, write.began(), write.ended()));
      } else if (write.ended() != NameHistory.NEVER) {
        problems.add("an acknowledged write is lost: " + write);
      }
    });
    reads.stream()
        .filter(read -> read.found() != (stored.get(read.wanted()) == read.use().reached()))
        .forEach(read -> problems.add("a read contradicts an acknowledged write: " + read));
    problems.addAll(history.violations(List.copyOf(uses)));
    return changes + ", " + uses.size() + " calls by those names";
  }

  private Map<RecordId, Target> stored(Member member, Collection<String> problems) {
    Map<RecordId, Target> stored = new HashMap<>();
    try (VectorDatabase database = member.connectPatiently()) {
      for (String name :
          database.collectionNames().stream().filter(RenameClient::renames).toList()) {
        long began = System.nanoTime();
        VectorCollection collection = database.collection(name);
        collection.awaitLatest();
        List<RecordId> found = List.copyOf(Remains.records(collection, member).keySet());
        Target target = identify(found);
        uses.add(new Use("the last scan", name, target, began, System.nanoTime()));
        for (RecordId id : found) {
          if (stored.put(id, target) != null) {
            problems.add("a write is in both collections: " + writes.get(id));
          } else if (!writes.containsKey(id) && !MARKERS.containsKey(id)) {
            problems.add("the refused write of record " + id + " is in " + name);
          }
        }
      }
    }
    assertThat(stored).as("the records of the renamed collections").containsAllEntriesOf(MARKERS);
    return stored;
  }
}
