package io.vicinal.benchmarks;

import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.log.LogOptions;
import io.vicinal.core.log.LogRecordType;
import io.vicinal.core.log.SyncTimer;
import io.vicinal.core.log.WriteAheadLog;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;

/**
 * What {@code bin/bench log} runs: the write-ahead log and a plain file take turns at writing the
 * same bytes. Prints a line of JSON for each pair of turns.
 */
public final class LogMeasurement {
  private static final UUID OWNER = new UUID(0, 1);
  private static final String TURN = "turn";
  private static final int SMALL = 1 << 10;

  /** No multiple of a page, as batches are none: a plain file has it easier with those that are. */
  private static final int UNEVEN = 60_000;

  private final Path directory;
  private final SyncTimer timer;
  private final int commits;
  private final int bytes;

  private LogMeasurement(Path directory, SyncTimer timer, int commits, int bytes) {
    this.directory = directory;
    this.timer = timer;
    this.commits = commits;
    this.bytes = bytes;
  }

  /** Takes an empty directory, how many rounds, the commits and the bytes of a turn. */
  public static void main(String[] arguments) {
    int rounds = Integer.parseInt(arguments[1]);
    int commits = Integer.parseInt(arguments[2]);
    int bytes = Integer.parseInt(arguments[3]);
    // As an embedded database has it.
    ScheduledExecutorService executor =
        Executors.newSingleThreadScheduledExecutor(LogMeasurement::daemon);
    LogMeasurement measurement =
        new LogMeasurement(Path.of(arguments[0]), SyncTimer.on(executor), commits, bytes);
    // Round 0 warms up the code.
    for (int round = 0; round <= rounds; round++) {
      for (int size : List.of(SMALL, UNEVEN, 64 * SMALL, 1024 * SMALL)) {
        print(round, "append", size, 1, measurement.append(size), measurement.write(size));
      }
      for (int writers : List.of(1, 8)) {
        long commit = measurement.commit(writers);
        print(round, "commit", SMALL, writers, commit, measurement.writeAndSync());
      }
    }
  }

  /** It does not keep a failed measurement from ending. */
  private static Thread daemon(Runnable task) {
    Thread thread = new Thread(task, "sync");
    thread.setDaemon(true);
    return thread;
  }

  private static void print(int round, String what, int size, int writers, long log, long plain) {
    if (round > 0) {
      System.out.printf(
          Locale.ROOT,
          "{\"round\": %d, \"what\": \"%s\", \"record_bytes\": %d, \"writers\": %d,"
              + " \"log_ns\": %d, \"plain_ns\": %d}%n",
          round,
          what,
          size,
          writers,
          log,
          plain);
    }
  }

  /** Nanoseconds to append records of that size to a log, and to sync it once. */
  private long append(int size) {
    ByteBuffer payload = payload(size);
    try (WriteAheadLog log = open()) {
      long start = System.nanoTime();
      for (int i = 0; i < bytes / size; i++) {
        log.append(LogRecordType.WRITE_BATCH, payload);
      }
      log.sync();
      return System.nanoTime() - start;
    }
  }

  /** Nanoseconds to write the same to a file. */
  private long write(int size) {
    byte[] payload = payload(size).array();
    try (RandomAccessFile file = create()) {
      long start = System.nanoTime();
      for (int i = 0; i < bytes / size; i++) {
        file.write(payload);
      }
      file.getFD().sync();
      return System.nanoTime() - start;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Nanoseconds a record, of records that are on the disk before their writer goes on. */
  private long commit(int writers) {
    ByteBuffer payload = payload(SMALL);
    try (WriteAheadLog log = open()) {
      long start = System.nanoTime();
      List<CompletableFuture<Void>> ends = new ArrayList<>();
      for (int writer = 0; writer < writers; writer++) {
        Runnable writing =
            () -> {
              for (int i = 0; i < commits; i++) {
                log.commit(log.append(LogRecordType.WRITE_BATCH, payload));
              }
            };
        ends.add(CompletableFuture.runAsync(writing, task -> new Thread(task, "writer").start()));
      }
      ends.forEach(CompletableFuture::join);
      return (System.nanoTime() - start) / ((long) writers * commits);
    }
  }

  /** The same for one that writes to a file and syncs it. */
  private long writeAndSync() {
    byte[] payload = payload(SMALL).array();
    try (RandomAccessFile file = create()) {
      long start = System.nanoTime();
      for (int i = 0; i < commits; i++) {
        file.write(payload);
        file.getFD().sync();
      }
      return (System.nanoTime() - start) / commits;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private WriteAheadLog open() {
    return WriteAheadLog.open(emptied(), OWNER, 0, LogOptions.DEFAULT, timer);
  }

  private RandomAccessFile create() throws IOException {
    emptied();
    return new RandomAccessFile(directory.resolve(TURN).resolve("plain").toFile(), "rw");
  }

  /** The directory of a turn, without what the one before has left. */
  private StorageDirectory emptied() {
    FileSystemDirectory home = FileSystemDirectory.open(directory);
    home.deleteSubdirectory(TURN);
    return home.subdirectory(TURN);
  }

  private static ByteBuffer payload(int size) {
    byte[] payload = new byte[size];
    new SplittableRandom(size).nextBytes(payload);
    return ByteBuffer.wrap(payload);
  }
}
