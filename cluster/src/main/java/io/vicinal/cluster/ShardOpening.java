package io.vicinal.cluster;

import io.vicinal.cluster.log.ReplicatedLogs;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.catalog.UnopenedCollection;
import io.vicinal.core.io.StorageDirectory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the shards of collections that this node answers for, all beside each other, and of each
 * collection all that it has or none. Those whose first records have not come yet from another node
 * are left out. Used once, by one thread.
 */
final class ShardOpening {
  private static final Logger logger = LoggerFactory.getLogger(ShardOpening.class);

  private final StorageDirectory directory;
  private final ShardContext context;
  private final ReplicatedLogs logs;
  private final BiConsumer<ShardHome, String> lacking;
  private final Map<ShardHome, Shard> shards = new ConcurrentHashMap<>();
  private final Map<ShardHome, RuntimeException> failures = new ConcurrentHashMap<>();
  private final Map<CatalogEntry, Map<Integer, Shard>> opened = new LinkedHashMap<>();
  private final List<UnopenedCollection> unopened = new ArrayList<>();

  /**
   * An opening that has not begun.
   *
   * @param lacking is told when the log of an open shard lacks entries, and which node has them as
   *     a part of its state
   */
  ShardOpening(
      StorageDirectory directory,
      ShardContext context,
      ReplicatedLogs logs,
      BiConsumer<ShardHome, String> lacking) {
    this.directory = directory;
    this.context = context;
    this.logs = logs;
    this.lacking = lacking;
  }

  /**
   * Opens what can be opened. Everything that was acknowledged in it can then be read, but where
   * other members have to be there for it: reads wait for them.
   */
  void open(List<CatalogEntry> entries) {
    Map<CatalogEntry, List<ShardHome>> collections = new LinkedHashMap<>();
    for (CatalogEntry entry : entries) {
      homes(entry).ifPresent(homes -> collections.put(entry, homes));
    }
    List<ShardHome> homes = collections.values().stream().flatMap(List::stream).toList();
    try {
      Futures.forEach(homes, this::open, context.openers());
      if (context.membership().isAlone()) {
        shards.forEach(this::awaitReady);
      }
    } catch (Error e) {
      // For want of memory, as a rule; nobody gets to know those that were opened.
      closeAll(homes, e);
      throw e;
    }
    collections.forEach(this::settle);
  }

  /** The open shards of each collection that could be opened, by their numbers. */
  Map<CatalogEntry, Map<Integer, Shard>> opened() {
    return opened;
  }

  /** The collections that could not be opened. */
  List<UnopenedCollection> unopened() {
    return unopened;
  }

  /** Those of the shards that are here; empty when the directory cannot be read. */
  private Optional<List<ShardHome>> homes(CatalogEntry entry) {
    try {
      new PreparedFiles(directory).adopt(entry);
      StorageDirectory home = directory.subdirectory(entry.directory());
      List<ShardHome> all = new ShardHome(entry, 0, home, context).all();
      // They went while this node was away, or it crashed before it had deleted them.
      all.stream().filter(ShardHome::isGone).forEach(ShardHome::delete);
      List<ShardHome> homes = all.stream().filter(ShardHome::isHere).toList();
      if (!context.membership().isAlone()) {
        homes.forEach(each -> each.incoming().settle());
      }
      return Optional.of(homes);
    } catch (RuntimeException e) {
      report(entry, "collection '" + entry.spec().name() + "'", e);
      return Optional.empty();
    }
  }

  private void open(ShardHome home) {
    try {
      if (!home.awaitsRecords(logs.onDisk())) {
        shards.put(home, Shard.open(home, logs, leader -> lacking.accept(home, leader)));
      }
    } catch (RuntimeException e) {
      failures.put(home, e);
    }
  }

  private void awaitReady(ShardHome home, Shard shard) {
    try {
      Futures.await(shard.ready(), "the log of " + home.name());
    } catch (RuntimeException e) {
      failures.put(home, e);
    }
  }

  private void settle(CatalogEntry entry, List<ShardHome> homes) {
    ShardHome broken = homes.stream().filter(failures::containsKey).findFirst().orElse(null);
    if (broken != null) {
      RuntimeException failure = Objects.requireNonNull(failures.get(broken));
      closeAll(homes, failure);
      report(entry, broken.name(), failure);
    } else {
      Map<Integer, Shard> here = new TreeMap<>();
      for (ShardHome home : homes) {
        Shard shard = shard(home);
        if (shard != null) {
          here.put(home.shard(), shard);
        }
      }
      opened.put(entry, here);
    }
  }

  private void closeAll(List<ShardHome> homes, Throwable cause) {
    Teardown teardown = new Teardown();
    for (ShardHome home : homes) {
      Shard shard = shard(home);
      if (shard != null) {
        teardown.add(shard::close);
      }
    }
    teardown.runAfter(cause);
  }

  private @Nullable Shard shard(ShardHome home) {
    return shards.get(home);
  }

  private void report(CatalogEntry entry, String part, RuntimeException failure) {
    logger.error("{} could not be opened; its collection stays closed", part, failure);
    unopened.add(new UnopenedCollection(entry, part, failure));
  }
}
