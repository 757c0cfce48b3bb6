package io.vicinal.spark.write;

import com.esotericsoftware.kryo.DefaultSerializer;
import com.esotericsoftware.kryo.serializers.JavaSerializer;
import io.vicinal.api.StagedPart;
import io.vicinal.spark.write.metrics.IdSample;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * What a task has staged, by the ids of the parts.
 *
 * @param deletions parts that delete records
 * @param upserts parts that write records, in the order of the task's rows
 * @param ids of those rows
 * @param wasRetried whether other attempts of the task may have staged parts, too
 */
@DefaultSerializer(JavaSerializer.class) // Spark's Kryo cannot serialize a record.
public record TaskParts(List<UUID> deletions, List<UUID> upserts, IdSample ids, boolean wasRetried)
    implements IdSample.Holder {
  private static final long serialVersionUID = 1L;

  static TaskParts of(
      List<StagedPart> deletions, List<StagedPart> upserts, IdSample ids, boolean wasRetried) {
    return new TaskParts(
        deletions.stream().map(StagedPart::id).toList(),
        upserts.stream().map(StagedPart::id).toList(),
        ids.finish(),
        wasRetried);
  }

  /**
   * The parts of a job as they are to be applied. Deletions come first: one task may move a record
   * to an id from which another task moves one away.
   *
   * @param tasks by partition
   */
  public static List<StagedPart> inOrder(List<TaskParts> tasks) {
    return Stream.concat(
            tasks.stream().flatMap(task -> task.deletions().stream()),
            tasks.stream().flatMap(task -> task.upserts().stream()))
        .map(StagedPart::new)
        .toList();
  }
}
