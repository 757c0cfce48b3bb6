package io.vicinal.core.backup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.core.io.DamagedFileException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The node from which each shard of a collection was last backed up. Replicas have the same records
 * in different files, so a backup is incremental only if it reads the same ones again. A wrong hint
 * costs an upload and nothing else. For one thread.
 */
public final class ReplicaHints {
  private static final Logger logger = LoggerFactory.getLogger(ReplicaHints.class);

  private final Optional<BackupRepository> repository;
  private final String document;
  private final Map<String, String> nodesByShard = new TreeMap<>();

  private ReplicaHints(Optional<BackupRepository> repository, String document) {
    this.repository = repository;
    this.document = document;
  }

  /** Without a repository no hints are kept: a store that one node uses needs none. */
  static ReplicaHints read(Optional<BackupRepository> repository, String collection) {
    ReplicaHints hints = new ReplicaHints(repository, "replicas-" + collection + ".json");
    try {
      repository
          .flatMap(shared -> shared.readDocument(hints.document))
          .ifPresent(json -> hints.nodesByShard.putAll(json.object("nodes").texts()));
    } catch (DamagedFileException e) {
      logger.warn("the backup of '{}' may not be incremental: {}", collection, e.getMessage());
    }
    return hints;
  }

  /** The node whose files of a shard the store has, if that is known. */
  public Optional<String> node(int shard) {
    return Optional.ofNullable(nodesByShard.get(Integer.toString(shard)));
  }

  /** Records a choice, before the upload, so that any node can resume that. */
  public void set(List<Integer> shards, String node) {
    if (!shards.stream().allMatch(shard -> node(shard).equals(Optional.of(node)))) {
      shards.forEach(shard -> nodesByShard.put(shard.toString(), node));
      ObjectNode json = ObjectLayout.newDocument();
      nodesByShard.forEach(json.putObject("nodes")::put);
      repository.ifPresent(shared -> shared.writeDocument(document, json));
    }
  }
}
