package io.vicinal.core.bulk;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.IndexType;
import io.vicinal.api.internal.rules.SharingRules;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.shared.JobFolder;
import java.util.Optional;

/**
 * Names a segment that its writer has uploaded to the store of a shared collection.
 *
 * @param files the objects of the folder
 * @param shard the number of the shard that must own all its records
 * @param schemaId the version of the schema that it must be written in
 */
public record StoredSegment(StorageDirectory files, JobFolder folder, int shard, int schemaId) {
  /** Why the writers of a collection must send their segments to the nodes, if they must. */
  public static Optional<String> obstacle(CollectionSchema schema) {
    if (!SharingRules.isShared(schema)) {
      return Optional.of("it is not shared");
    }
    if (schema.hasMutablePartitionKey()) {
      return Optional.of("its partition key is outside its primary key");
    }
    // Every replica keeps all files of a segment with a graph, so all would pass through the log.
    return schema.vectorFields().stream()
        .filter(field -> field.index() != IndexType.IVF)
        .map(field -> "the index of its field '" + field.name() + "' is not ivf")
        .findFirst();
  }
}
