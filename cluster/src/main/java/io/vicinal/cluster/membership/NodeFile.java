package io.vicinal.cluster.membership;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.node.Futures;
import io.vicinal.cluster.raft.ratis.RatisLogInspection;
import io.vicinal.core.backup.BackupOwners;
import io.vicinal.core.catalog.Catalog;
import io.vicinal.core.catalog.DataDirectory;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FormatVersions;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.manifest.ChecksummedJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Who a node is: the file {@value #FILE} of its data directory, which stays as it is once the
 * others have let it in.
 *
 * @param cluster the cluster it belongs to, and the group of the log of the cluster's metadata
 * @param node the name of the node, by which the members of a group know it
 * @param directory the identity of the data directory; see {@link JoinHandshake}
 * @param members the names of the first members of the cluster, sorted, also where this node came
 *     later; none for a node alone
 */
public record NodeFile(UUID cluster, String node, UUID directory, List<String> members) {
  /** What can be done when the file is damaged or missing. */
  public static final String REMEDY =
      "put it back from a copy; without it the node cannot open its logs";

  private static final String FILE = DataDirectory.NODE_FILE;

  /** The first version with members; a node alone is written in the one before. */
  private static final int WITH_MEMBERS = 2;

  private static final FormatVersions VERSIONS = new FormatVersions(1, WITH_MEMBERS);
  private static final String DIRECTORY = "directory";
  private static final String MEMBERS = "members";

  /**
   * Reads the file of a standalone node, or writes one for a new node.
   *
   * @throws DamagedFileException when it is not what was written, or missing beside what is
   *     younger: with another identity the node would wait for logs that nobody has
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION} when the directory is that of
   *     another node
   */
  public static NodeFile openStandalone(StorageDirectory directory) {
    NodeFile file = open(directory, NodeFile::newStandalone);
    if (!file.members.isEmpty()) {
      throw file.isNot("a standalone node", directory);
    }
    return file;
  }

  /** Gives a directory without the file, but with collections, the identity of a new node. */
  public static void createStandalone(StorageDirectory directory) {
    ChecksummedJson.write(directory, FILE, newStandalone().toJson());
  }

  private static NodeFile newStandalone() {
    return alone(BackupOwners.newDirectoryId(), "node-" + UUID.randomUUID());
  }

  /** As {@link #openStandalone}, for a member of a cluster. */
  public static NodeFile openMember(StorageDirectory directory, Membership membership) {
    NodeFile file =
        open(
            directory,
            () ->
                new NodeFile(
                    membership.id(),
                    membership.node(),
                    BackupOwners.newDirectoryId(),
                    membership.names()));
    if (file.members.isEmpty()
        || !file.cluster.equals(Membership.id(membership.cluster(), file.members))
        || !file.node.equals(membership.node())) {
      throw file.isNot(
          "node '"
              + membership.node()
              + "' among "
              + membership.names()
              + " in cluster '"
              + membership.cluster()
              + "'",
          directory);
    }
    return file;
  }

  private static NodeFile open(StorageDirectory directory, Supplier<NodeFile> first) {
    directory.deleteTemporaryFiles();
    if (directory.exists(FILE)) {
      // One that a killed process had renamed, but not synced, has to outlast what follows it.
      directory.sync();
      return read(directory);
    }
    requireNew(directory);
    NodeFile created = first.get();
    ChecksummedJson.write(directory, FILE, created.toJson());
    return created;
  }

  private VicinalException isNot(String wanted, StorageDirectory home) {
    return new OtherNodeException(
        "directory "
            + home.location()
            + " is that of "
            + (members.isEmpty() ? "a standalone node" : "node '" + node + "' among " + members)
            + ", and is to be that of "
            + wanted
            + "; expected the same as on its first start, or another, empty directory"
            + (members.isEmpty() ? "" : "; " + Futures.LOST_MAJORITY));
  }

  /** Refuses what a first start makes after the file. */
  private static void requireNew(StorageDirectory directory) {
    Stream<String> catalog = Stream.of(Catalog.FILE).filter(directory::exists);
    Stream<String> others =
        directory.subdirectories().stream()
            .filter(name -> name.startsWith(Catalog.DIRECTORY_PREFIX) || isLogs(directory, name));
    Optional<String> younger = Stream.concat(catalog, others).findFirst();
    if (younger.isPresent()) {
      throw new DamagedFileException(
          directory.location() + "/" + FILE,
          0,
          "the file that says whose " + younger.get() + " is",
          "none; " + REMEDY);
    }
  }

  private static boolean isLogs(StorageDirectory directory, String name) {
    return name.equals(DataDirectory.NODE_LOGS)
        && directory.subdirectory(name).subdirectories().stream()
            .anyMatch(log -> RatisLogInspection.group(log).isPresent());
  }

  /** There is nobody who could know another directory of it. */
  private static NodeFile alone(UUID cluster, String node) {
    return new NodeFile(cluster, node, cluster, List.of());
  }

  public ObjectNode toJson() {
    ObjectNode json = ChecksummedJson.create();
    json.put("formatVersion", members.isEmpty() ? VERSIONS.oldest() : WITH_MEMBERS);
    json.put("cluster", cluster.toString());
    json.put("node", node);
    if (!members.isEmpty()) {
      json.put(DIRECTORY, directory.toString());
      ArrayNode names = json.putArray(MEMBERS);
      members.forEach(names::add);
    }
    return json;
  }

  /**
   * Makes a node that has no logs yet one of a cluster, durably.
   *
   * @param first the names of those that the cluster began with, sorted
   */
  NodeFile among(UUID other, List<String> first, StorageDirectory home) {
    NodeFile joined = new NodeFile(other, node, directory, first);
    if (!joined.equals(this)) {
      ChecksummedJson.write(home, FILE, joined.toJson());
    }
    return joined;
  }

  /** Refuses other members than the first ones, where none has come or gone. */
  public void requireFirstMembers(Membership membership) {
    if (!members.equals(membership.names())) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          "node '"
              + node
              + "' was told of the members "
              + membership.names()
              + "; expected "
              + members
              + " until 'vicinal cluster add' or 'remove' has changed them");
    }
  }

  /**
   * Reads the file.
   *
   * @throws DamagedFileException when it is missing, or not what was written
   */
  public static NodeFile read(StorageDirectory directory) {
    String location = directory.location() + "/" + FILE;
    StoredJson json = StoredJson.of(ChecksummedJson.read(directory, FILE), location);
    json.requireVersion(VERSIONS);
    List<String> members = new ArrayList<>();
    json.node().path(MEMBERS).forEach(name -> members.add(name.asText()));
    UUID cluster = json.uuid("cluster");
    NodeFile file =
        members.isEmpty()
            ? alone(cluster, json.text("node"))
            : new NodeFile(cluster, json.text("node"), json.uuid(DIRECTORY), List.copyOf(members));
    if (file.node().isEmpty()) {
      throw new DamagedFileException(location, 0, "the name of a node", "an empty one");
    }
    return file;
  }
}
