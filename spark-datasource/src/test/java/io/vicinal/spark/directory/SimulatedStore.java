package io.vicinal.spark.directory;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.spark.hadoop.SharedFiles;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.BiConsumer;

/**
 * An object store in memory whose clients run one at a time, in an order that a seed decides. A
 * rename is a read, a write and a delete, a listing is no snapshot, and any step may fail. A write
 * that has failed may land later.
 */
final class SimulatedStore implements SharedFiles {
  private final Map<String, ByteBuffer> objects = new TreeMap<>();
  private final List<Semaphore> clients = new ArrayList<>();
  private final Queue<Runnable> delayed = new ArrayDeque<>();
  private final SplittableRandom random;
  private final BiConsumer<String, ByteBuffer> onCopy;
  private final int stepsPerTurn;
  private Semaphore running = new Semaphore(0);

  SimulatedStore(SplittableRandom random, BiConsumer<String, ByteBuffer> onCopy) {
    this.random = random;
    this.onCopy = onCopy;
    this.stepsPerTurn = 2 << random.nextInt(5);
  }

  /** Interleaves some clients. Outside of this call, nothing fails. */
  void race(List<Runnable> work, Executor threads) {
    List<CompletableFuture<?>> ends = new ArrayList<>();
    for (Runnable each : work) {
      Semaphore turn = new Semaphore(0);
      clients.add(turn);
      ends.add(CompletableFuture.runAsync(() -> serve(each, turn), threads));
    }
    handOver();
    ends.forEach(CompletableFuture::join);
  }

  private void serve(Runnable client, Semaphore turn) {
    turn.acquireUninterruptibly();
    try {
      client.run();
    } finally {
      clients.remove(turn);
      handOver();
    }
  }

  private void handOver() {
    if (!clients.isEmpty()) {
      running = clients.get(random.nextInt(clients.size()));
      running.release();
    }
  }

  private void step() {
    if (clients.isEmpty()) {
      return;
    }
    if (random.nextInt(stepsPerTurn) == 0) {
      Semaphore own = running;
      handOver();
      own.acquireUninterruptibly();
    }
    if (!delayed.isEmpty() && random.nextInt(30) == 0) {
      delayed.remove().run();
    }
    if (random.nextInt(300) == 0) {
      throw new VicinalException(ErrorCode.STORAGE_FAILURE, "no answer");
    }
  }

  @Override
  public List<String> list(String folder) {
    step();
    Set<String> before = Set.copyOf(objects.keySet());
    step();
    Set<String> all = new TreeSet<>(objects.keySet());
    all.addAll(before);
    String prefix = folder.equals(".") ? "" : folder + "/";
    return all.stream()
        .filter(key -> key.startsWith(prefix) && key.indexOf('/', prefix.length()) < 0)
        .filter(key -> (before.contains(key) && objects.containsKey(key)) || random.nextBoolean())
        .map(key -> key.substring(prefix.length()))
        .toList();
  }

  @Override
  public ByteBuffer read(String name) {
    step();
    return Optional.ofNullable(objects.get(name))
        .orElseThrow(() -> new VicinalException(ErrorCode.STORAGE_FAILURE, "no object " + name));
  }

  @Override
  public void write(String name, ByteBuffer content) {
    send(() -> objects.put(name, content));
  }

  private void send(Runnable write) {
    step();
    if (!clients.isEmpty() && random.nextInt(30) == 0) {
      delayed.add(write);
      throw new VicinalException(ErrorCode.STORAGE_FAILURE, "timeout");
    }
    write.run();
  }

  @Override
  public void rename(String from, String to) {
    ByteBuffer content = read(from);
    send(() -> {
      objects.put(to, content);
      onCopy.accept(to, content);
    });
    delete(from);
  }

  @Override
  public void delete(String name) {
    step();
    objects.keySet().removeIf(key -> key.equals(name) || key.startsWith(name + "/"));
  }
}
