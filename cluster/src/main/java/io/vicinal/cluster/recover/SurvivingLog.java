package io.vicinal.cluster.recover;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.raft.entry.LogEntry;
import io.vicinal.cluster.raft.ratis.RatisLogInspection;
import io.vicinal.cluster.raft.ratis.RatisLogReader;
import io.vicinal.core.encryption.KeyRing;
import io.vicinal.core.log.LogPosition;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Reads a survivor's copy of a Raft log, decrypted. */
record SurvivingLog(Survivor survivor, RatisLogReader stored) {

  /** Raft's order: of two logs, the later one has every committed entry that the other has. */
  static final Comparator<LogPosition> UP_TO_DATE =
      Comparator.comparingLong(LogPosition::term).thenComparingLong(LogPosition::sequenceNumber);

  /** The last entry that continues a state without a gap; the state's own if there is none. */
  LogPosition end(LogPosition state) {
    return walk(state, entry -> true);
  }

  /**
   * Visits the entries that continue a state without a gap, until the visitor returns false.
   *
   * @return the last entry that was accepted
   */
  LogPosition replay(LogPosition state, BiPredicate<LogPosition, ByteBuffer> visitor) {
    return walk(
        state,
        entry ->
            entry.data().isEmpty()
                || visitor.test(entry.position(), decrypt(entry).orElseThrow(() -> noKey(entry))));
  }

  private LogPosition walk(LogPosition state, Predicate<RatisLogReader.Entry> visitor) {
    AtomicReference<LogPosition> last = new AtomicReference<>(state);
    stored.visit(
        state.sequenceNumber() + 1,
        entry -> {
          boolean goesOn = follows(entry.position(), last.getPlain()) && visitor.test(entry);
          if (goesOn) {
            last.setPlain(entry.position());
          }
          return goesOn;
        });
    return last.getPlain();
  }

  /** An entry of an earlier term was replaced on the member from which the state was copied. */
  private static boolean follows(LogPosition entry, LogPosition last) {
    return entry.sequenceNumber() == last.sequenceNumber() + 1 && entry.term() >= last.term();
  }

  /**
   * The number of the last entry that can be read at or behind a position, also behind a gap.
   * Entries of earlier terms were replaced, and do not count.
   */
  OptionalLong lastFrom(LogPosition position) {
    LongStream.Builder found = LongStream.builder();
    stored.visit(
        position.sequenceNumber(),
        entry -> {
          if (entry.position().term() >= position.term()) {
            found.add(entry.position().sequenceNumber());
          }
          return true;
        });
    return found.build().max();
  }

  /** Visits every entry that can be read, also those before a state and behind a gap. */
  void forEach(Consumer<LogEntry> visitor) {
    stored.visit(
        0,
        entry -> {
          decrypt(entry).ifPresent(data -> visitor.accept(decode(entry.position(), data)));
          return true;
        });
  }

  LogEntry decode(LogPosition position, ByteBuffer data) {
    return LogEntry.decode(data, location(position));
  }

  /** What is wrong with its files. */
  List<String> faults() {
    RatisLogInspection found = RatisLogInspection.of(stored.logs(), stored.group());
    return Stream.concat(
            found.faults().stream().map(VicinalException::getMessage),
            found.torn().stream().map(file -> file + " ends with a torn write, or with damage"))
        .toList();
  }

  String location(LogPosition position) {
    return stored.logs().resolve(stored.group().toString())
        + ", entry "
        + position.sequenceNumber();
  }

  private Optional<ByteBuffer> decrypt(RatisLogReader.Entry entry) {
    KeyRing keys = survivor.keys();
    if (!keys.isEncrypted()) {
      return entry.data();
    }
    String location = location(entry.position());
    return survivor.identity().members().isEmpty()
        ? entry.data().map(data -> keys.entries(stored.group()).decrypt(data, location))
        : entry.data().flatMap(data -> keys.sharedEntries(stored.group()).decrypt(data, location));
  }

  private VicinalException noKey(RatisLogReader.Entry entry) {
    return new VicinalException(
        ErrorCode.INVALID_CONFIGURATION,
        "Cannot decrypt "
            + location(entry.position())
            + ": another node wrote it under a key that was not given; add it with --former-key");
  }
}
