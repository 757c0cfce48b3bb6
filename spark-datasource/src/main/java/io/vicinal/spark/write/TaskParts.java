package io.vicinal.spark.write;

import io.vicinal.api.StagedPart;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.spark.sql.connector.write.WriterCommitMessage;

/**
 * What a task has staged, by the ids of the parts.
 *
 * @param deletions parts that delete records
 * @param upserts parts that write records, in the order of the task's rows
 */
record TaskParts(List<UUID> deletions, List<UUID> upserts) implements WriterCommitMessage {
  private static final long serialVersionUID = 1L;

  static TaskParts of(List<StagedPart> deletions, List<StagedPart> upserts) {
    return new TaskParts(
        deletions.stream().map(StagedPart::id).toList(),
        upserts.stream().map(StagedPart::id).toList());
  }

  /**
   * The parts of a job as they are to be applied. Deletions come first: one task may move a record
   * to an id from which another task moves one away.
   *
   * @param messages by partition; null for tasks that did not succeed
   */
  static List<StagedPart> inOrder(WriterCommitMessage[] messages) {
    List<TaskParts> tasks =
        Arrays.stream(messages)
            .filter(TaskParts.class::isInstance)
            .map(TaskParts.class::cast)
            .toList();
    return Stream.concat(
            tasks.stream().flatMap(task -> task.deletions().stream()),
            tasks.stream().flatMap(task -> task.upserts().stream()))
        .map(StagedPart::new)
        .toList();
  }
}
