package io.vicinal.cluster.upgrade;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.core.io.FormatVersions;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.manifest.ChecksummedJson;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BooleanSupplier;

/**
 * What a node remembers of the members of its cluster: their data directories, and the version of
 * entries that they use. Every release reads the file {@value #FILE} before it opens a log, so this
 * is where one that is too old is stopped. Changes are durable when they return. Thread safe.
 */
public final class MembersFile {
  /** The version of releases that do not tell theirs. */
  static final int BASE_VERSION = Feature.TRANSACTIONS.version();

  /** The name of the file in a node's directory. */
  public static final String FILE = "members.json";

  private static final int WITH_PROMISE = 2;
  private static final FormatVersions VERSIONS = new FormatVersions(1, WITH_PROMISE);
  private static final String DIRECTORIES = "directories";
  private static final String PROMISED = "promisedVersion";
  private static final String AGREED = "agreedVersion";

  private final StorageDirectory directory;
  private final int supported;
  private volatile Content content;

  private record Content(Map<String, UUID> directories, int promised, int agreed) {}

  private MembersFile(StorageDirectory directory, int supported, Content content) {
    this.directory = directory;
    this.supported = supported;
    this.content = content;
  }

  /**
   * Reads the file, if there is one.
   *
   * @param supported the newest version of entries that this release applies
   * @throws VicinalException {@link ErrorCode#FORMAT_TOO_NEW} when the node has promised a newer
   *     one
   */
  public static MembersFile open(StorageDirectory directory, int supported) {
    Content content =
        directory.exists(FILE)
            ? read(directory)
            : new Content(Map.of(), BASE_VERSION, BASE_VERSION);
    MembersFile file = new MembersFile(directory, supported, content);
    file.requireSupported(content.promised());
    return file;
  }

  /** Writes the file of a directory whose files may need a version, and that knows no members. */
  public static void create(StorageDirectory directory, int version) {
    open(directory, version).agree(version);
  }

  private static Content read(StorageDirectory directory) {
    StoredJson json =
        StoredJson.of(ChecksummedJson.read(directory, FILE), directory.location() + "/" + FILE);
    json.requireVersion(VERSIONS);
    Map<String, UUID> known = new TreeMap<>();
    StoredJson directories = json.object(DIRECTORIES);
    directories
        .node()
        .fieldNames()
        .forEachRemaining(node -> known.put(node, directories.uuid(node)));
    return json.integer("formatVersion") < WITH_PROMISE
        ? new Content(known, BASE_VERSION, BASE_VERSION)
        : new Content(known, json.integer(PROMISED), json.integer(AGREED));
  }

  /** The identity of a node's data directory, if it has introduced itself. */
  public Optional<UUID> directoryOf(String node) {
    return Optional.ofNullable(content.directories().get(node));
  }

  /** The identities of the data directories of all nodes that have introduced themselves. */
  public Set<UUID> directories() {
    return Set.copyOf(content.directories().values());
  }

  /** Notes the identity of a node's data directory. */
  public synchronized void remember(String node, UUID identity) {
    Map<String, UUID> more = new TreeMap<>(content.directories());
    more.put(node, identity);
    write(new Content(more, promised(), agreed()));
  }

  /**
   * Refuses a node with a new directory that is too old for what this one has promised.
   *
   * @param version the newest that it applies; 0 if it does not tell
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION}
   */
  public synchronized void requireNewEnough(String node, int version) {
    int its = Math.max(version, BASE_VERSION);
    if (its < promised()) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION, "node '" + node + "' " + tooOld(its, promised()));
    }
  }

  int supported() {
    return supported;
  }

  int promised() {
    return content.promised();
  }

  /** The version that every node is known to have promised. */
  public int agreed() {
    return content.agreed();
  }

  /**
   * Never goes back below a version, if a condition holds; no newcomer is let in between the two.
   */
  synchronized void promiseIf(int version, BooleanSupplier condition) {
    if (version > promised() && version <= supported && condition.getAsBoolean()) {
      write(new Content(content.directories(), version, agreed()));
    }
  }

  /** Notes that all nodes have promised a version. */
  synchronized void agree(int version) {
    requireSupported(version);
    write(
        new Content(
            content.directories(), Math.max(version, promised()), Math.max(version, agreed())));
  }

  private void requireSupported(int version) {
    if (version > supported) {
      throw new VicinalException(
          ErrorCode.FORMAT_TOO_NEW,
          "the node in " + directory.location() + " " + tooOld(supported, version));
    }
  }

  private static String tooOld(int found, int needed) {
    return "runs a release of format version "
        + found
        + ", and its cluster uses version "
        + needed
        + "; upgrade it";
  }

  private void write(Content next) {
    if (next.equals(content)) {
      return;
    }
    boolean hasPromised = next.promised() > BASE_VERSION;
    ObjectNode json = ChecksummedJson.create();
    json.put("formatVersion", hasPromised ? WITH_PROMISE : VERSIONS.oldest());
    ObjectNode directories = json.putObject(DIRECTORIES);
    next.directories().forEach((node, identity) -> directories.put(node, identity.toString()));
    if (hasPromised) {
      json.put(PROMISED, next.promised()).put(AGREED, next.agreed());
    }
    ChecksummedJson.write(directory, FILE, json);
    content = next;
  }
}
