package io.vicinal.core.catalog;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DroppedCollection;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.access.ApiKey;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.log.LogPosition;
import io.vicinal.core.manifest.ChecksummedJson;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The collections of a data directory, in the file {@value #FILE}. A collection exists from the
 * moment the file names it until the moment it does not; its directory is older than the first and
 * deleted after the second.
 *
 * <p>For one thread at a time.
 */
public final class Catalog {
  /** Begins the names of the directories of collections. */
  public static final String DIRECTORY_PREFIX = "collection-";

  /** The name of the file. */
  public static final String FILE = "catalog.json";

  private static final Logger logger = LoggerFactory.getLogger(Catalog.class);

  private final StorageDirectory directory;
  private CatalogContent content;

  private Catalog(StorageDirectory directory, CatalogContent content) {
    this.directory = directory;
    this.content = content;
  }

  /**
   * Opens the catalog of a directory, an empty one if there is none.
   *
   * @throws DamagedFileException when the file is damaged, or missing beside collections
   */
  public static Catalog open(StorageDirectory directory) {
    directory.deleteTemporaryFiles();
    if (!directory.exists(FILE)) {
      return create(directory);
    }
    // One that a killed process had renamed, but not synced, could be the one before after a power
    // failure, when writes to its collections were acknowledged long ago.
    directory.sync();
    return read(directory);
  }

  /**
   * Deletes directories of collections that were not created to the end or not dropped to the end;
   * those that the disk keeps are tried again by the next opening. To be called when the catalog is
   * known to be the newest.
   */
  public void deleteOrphans() {
    for (String name : unnamed()) {
      try {
        directory.deleteSubdirectory(name);
      } catch (VicinalException e) {
        logger.warn("{}/{} is no collection's, and stays", directory.location(), name, e);
      }
    }
  }

  /**
   * Refuses to go on with an old copy of the catalog of an embedded database: nobody can have
   * written to a collection before the catalog named it. Everything such a copy does not know would
   * be deleted.
   *
   * @throws DamagedFileException naming a collection that is newer than the catalog
   */
  public void requireNewest() {
    for (String name : unnamed()) {
      if (isNewer(name) && new CollectionHome(directory.subdirectory(name)).isWritten()) {
        throw new DamagedFileException(
            directory.location() + "/" + FILE,
            0,
            "a catalog that knows of " + name + ", which has records",
            "an older one; put back the newest, or move that directory elsewhere");
      }
    }
  }

  private boolean isNewer(String name) {
    String number = name.substring(DIRECTORY_PREFIX.length());
    return number.matches("\\d{1,18}") && Long.parseLong(number) >= content.nextId();
  }

  /** The directories of collections that are none, or none yet. */
  public List<String> unnamed() {
    List<String> named = entries().stream().map(CatalogEntry::directory).toList();
    return directory.subdirectories().stream()
        .filter(name -> name.startsWith(DIRECTORY_PREFIX) && !named.contains(name))
        .toList();
  }

  /**
   * Reads the catalog of a directory that is open for reading.
   *
   * @throws DamagedFileException when the file is damaged or missing
   */
  public static Catalog inspect(StorageDirectory directory) {
    return read(directory);
  }

  private static Catalog create(StorageDirectory directory) {
    for (String name : directory.subdirectories()) {
      if (name.startsWith(DIRECTORY_PREFIX)) {
        throw new DamagedFileException(
            directory.location() + "/" + FILE, 0, "a catalog that names " + name, "no file");
      }
    }
    Catalog catalog = new Catalog(directory, CatalogContent.EMPTY);
    catalog.write(CatalogContent.EMPTY);
    return catalog;
  }

  /** All that it has now. */
  public CatalogSnapshot snapshot() {
    return new CatalogSnapshot(content);
  }

  /** Replaces all that it has, durably and in one step, if the snapshot is of a later entry. */
  public void install(CatalogSnapshot snapshot) {
    if (snapshot.position().isAfter(position())) {
      write(snapshot.content());
    }
  }

  /** As {@link #install}, of a snapshot from another history, whose position may be earlier. */
  public void overwrite(CatalogSnapshot snapshot) {
    write(snapshot.content());
  }

  /** The collections, the oldest first. */
  public List<CatalogEntry> entries() {
    return content.entries();
  }

  /** The collection of that number. */
  public Optional<CatalogEntry> find(long id) {
    return entries().stream().filter(entry -> entry.id() == id).findAny();
  }

  /** Whether a collection, an external one or an alias has that name. */
  public boolean hasName(String name) {
    return aliases().containsKey(name)
        || entries().stream().anyMatch(entry -> entry.spec().name().equals(name))
        || externals().stream().anyMatch(each -> each.name().equals(name));
  }

  /** The API keys of the node's cluster, the oldest first; an embedded database has none. */
  public List<ApiKey> apiKeys() {
    return content.keys();
  }

  /** Replaces the API keys, durably and in one step with the position of the log entry. */
  public void setApiKeys(List<ApiKey> others, LogPosition logEntry) {
    write(content.withKeys(others, logEntry));
  }

  /** The federations and attached directories. */
  public List<ExternalEntry> externals() {
    return content.externals();
  }

  /** Replaces those, durably and in one step with the position of the log entry. */
  public void setExternals(List<ExternalEntry> others, LogPosition logEntry) {
    write(content.withExternals(others, logEntry));
  }

  /** Other names of collections, sorted, each with the name of its collection. */
  public Map<String, String> aliases() {
    return content.aliases();
  }

  /** Replaces the aliases, durably and in one step with the position of the log entry. */
  public void setAliases(Map<String, String> others, LogPosition logEntry) {
    write(content.withAliases(others, logEntry));
  }

  /** How often the cluster has renewed its claim on the store of shared segments. */
  public long storeGeneration() {
    return content.storeGeneration();
  }

  /** Adds one to that number, durably and in one step with the position of the log entry. */
  public void raiseStoreGeneration(LogPosition logEntry) {
    write(content.withNextStoreGeneration(logEntry));
  }

  /** The nodes of the cluster, if they are others than those it began with. */
  public List<ClusterNode> nodes() {
    return content.nodes();
  }

  /**
   * Replaces the nodes, and what is known of the collections, durably and in one step with the
   * position of the log entry.
   */
  public void setNodes(
      List<ClusterNode> others, List<CatalogEntry> collections, LogPosition logEntry) {
    write(content.withNodes(others, logEntry).withEntries(collections, logEntry));
  }

  /**
   * The last log entry whose effect is in the catalog, if a log says what collections there are.
   */
  public LogPosition position() {
    return content.position();
  }

  /**
   * An entry for a new collection, which is not in the catalog before {@link #add}. Its number is
   * used up, even if {@link #add} fails: the file may name it all the same, with its directory.
   */
  public CatalogEntry prepare(UUID uuid, CollectionSpec spec) {
    CatalogEntry entry = new CatalogEntry(content.nextId(), uuid, spec);
    content = content.behind(entry.id());
    return entry;
  }

  /**
   * An entry for a collection that a log entry creates. Every replica of the log gives the
   * collection the same number: that of the log entry, unless an earlier collection has a larger
   * number.
   *
   * @param origin the node that has its first records, if there are any and others need them
   * @param nodes that are to have each shard; none if every node has every shard
   */
  public CatalogEntry prepare(
      LogPosition logEntry,
      UUID uuid,
      CollectionSpec spec,
      Optional<String> origin,
      List<ShardNodes> nodes) {
    return new CatalogEntry(nextId(logEntry), uuid, spec, origin, nodes);
  }

  /** Used up with the entry that is applied, and not before: it may be applied again. */
  private long nextId(LogPosition logEntry) {
    return Math.max(content.nextId(), logEntry.sequenceNumber());
  }

  /** Adds a collection, durably, in place of one that has its name. */
  public void add(CatalogEntry entry) {
    add(entry, position());
  }

  /**
   * Adds a collection, durably and in one step with the position of the log entry that creates it.
   */
  public void add(CatalogEntry entry, LogPosition logEntry) {
    List<CatalogEntry> more = new ArrayList<>(entries());
    more.removeIf(each -> each.spec().name().equals(entry.spec().name()));
    more.add(entry);
    write(content.withEntries(more, logEntry).behind(entry.id()));
  }

  /** Replaces what is known of a collection, in one step with the position of the log entry. */
  public void replace(CatalogEntry entry, LogPosition logEntry) {
    write(
        content.withEntries(
            entries().stream().map(each -> each.id() == entry.id() ? entry : each).toList(),
            logEntry));
  }

  /** Gives a collection a free name, and has its aliases follow; otherwise as {@link #replace}. */
  public void rename(CatalogEntry entry, String name, LogPosition logEntry) {
    Map<String, String> aliases = new HashMap<>(aliases());
    aliases.replaceAll((alias, target) -> target.equals(entry.spec().name()) ? name : target);
    List<CatalogEntry> renamed =
        entries().stream().map(each -> each.id() == entry.id() ? each.named(name) : each).toList();
    write(content.withEntries(renamed, logEntry).withAliases(aliases, logEntry));
  }

  /**
   * Frees the name of a collection, but keeps it as a dropped one; otherwise as {@link #replace}.
   *
   * @param successor takes its name and its aliases in the same step
   */
  public void retain(
      CatalogEntry entry,
      Retention retention,
      Optional<CatalogEntry> successor,
      LogPosition logEntry) {
    long id = nextId(logEntry);
    CatalogEntry retained =
        entry.retained(
            new DroppedCollection(
                entry.spec().name(),
                id,
                successor.isPresent(),
                retention.from(),
                retention.until()));
    List<CatalogEntry> next = new ArrayList<>(entries());
    next.replaceAll(each -> each.id() == entry.id() ? retained : each);
    successor.ifPresent(next::add);
    write(content.withEntries(next, logEntry).behind(id));
  }

  /** Removes a collection, durably; the caller deletes its directory. */
  public void remove(CatalogEntry entry) {
    remove(entry, position());
  }

  /** Removes a collection, durably and in one step with the position of the log entry. */
  public void remove(CatalogEntry entry, LogPosition logEntry) {
    write(
        content.withEntries(
            entries().stream().filter(each -> each.id() != entry.id()).toList(), logEntry));
  }

  /**
   * Writes the file.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_OUTCOME} when the next opening may find
   *     either state; otherwise it finds the former one
   */
  private void write(CatalogContent next) {
    try {
      ChecksummedJson.write(directory, FILE, next.toJson());
    } catch (VicinalException e) {
      if (e.code() == ErrorCode.UNKNOWN_OUTCOME) {
        takeBack(e);
      }
      throw e;
    }
    content = next;
  }

  /** After a write that may not be durable: who calls goes on with what was before. */
  private void takeBack(VicinalException failure) {
    try {
      ChecksummedJson.write(directory, FILE, content.toJson());
    } catch (VicinalException e) {
      failure.addSuppressed(e);
      return;
    }
    throw new VicinalException(
        ErrorCode.STORAGE_FAILURE,
        "the catalog could not be changed: " + failure.getMessage(),
        failure);
  }

  private static Catalog read(StorageDirectory directory) {
    String location = directory.location() + "/" + FILE;
    StoredJson json = StoredJson.of(ChecksummedJson.read(directory, FILE), location);
    return new Catalog(directory, CatalogContent.read(json, location));
  }
}
