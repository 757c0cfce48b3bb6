package io.vicinal.client.verify;

import io.vicinal.api.Chunking;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.TableColumn;
import io.vicinal.api.VicinalException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * Refuses an unsafe repair before it changes anything.
 *
 * @param keptVectors the vector fields that, as the user says, embed no compared column
 * @param maxDeletes the most records that the repair may delete; half of all records if empty
 * @param writersStopped whether, as the user says, no write is under way or still to be delivered
 */
public record RepairGuard(
    List<String> keptVectors, OptionalLong maxDeletes, boolean writersStopped) {
  /** Refuses a negative limit. */
  public RepairGuard {
    if (maxDeletes.orElse(0) < 0) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "option max-deletes is " + maxDeletes.getAsLong() + "; expected 0 or more");
    }
  }

  /**
   * Checks the repair of a collection before its first write.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT}, naming the remedy
   */
  public void check(RepairPlan plan) {
    checkAnyTarget(plan);
    checkDeclaredVectors(plan);
    if (!writersStopped) {
      plan.schema().versionField().ifPresent(field -> checkVersions(plan, field));
    }
  }

  /**
   * The checks that also apply to an index directory. A directory stores the vectors that it is
   * given, and its repair fails by itself beside another writer.
   */
  public void checkAnyTarget(RepairPlan plan) {
    long extra = plan.count(Difference.EXTRA);
    if (extra > maxDeletes.orElse(plan.records() / 2)) {
      throw refusal(
          plan.name(),
          ("that would delete %d of its %d records. If the source is complete, confirm with the"
                  + " option max-deletes set to %d")
              .formatted(extra, plan.records(), extra));
    }
    checkColumns(plan);
    checkVectors(plan);
  }

  /** Checks that a repair may also delete some of the records that it has inserted. */
  public void checkUndo(RepairPlan plan, long vanished) {
    long limit = maxDeletes.orElse((plan.records() + plan.count(Difference.MISSING)) / 2);
    if (plan.count(Difference.EXTRA) + vanished > limit) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          ("Cannot finish the repair of '%s': the source has lost the rows of %d inserted records,"
                  + " and deleting them would exceed max-deletes, which is %d. The records stay;"
                  + " check the source, and verify again")
              .formatted(plan.name(), vanished, limit));
    }
  }

  private static void checkColumns(RepairPlan plan) {
    // A new chunk must have the same values as the other chunks of its document.
    boolean hasChunks = Chunking.in(plan.schema()).isPresent();
    List<String> required =
        plan.columns().unwritten(plan.schema()).stream()
            .filter(column -> hasChunks || !column.nullable())
            .map(TableColumn::name)
            .toList();
    if (plan.count(Difference.MISSING) > 0 && !required.isEmpty()) {
      throw refusal(
          plan.name(),
          ("the missing records need the columns %s. Add them to the source, or name a vector's"
                  + " text with the option embed")
              .formatted(required));
    }
    if (plan.count(Difference.DIFFERING) > 0 && !plan.lackingFields().isEmpty()) {
      throw refusal(
          plan.name(),
          ("the source lacks the field '%s', which the repair would erase. Add it, or leave out"
                  + " its column")
              .formatted(Printable.of(plan.lackingFields().get(0))));
    }
  }

  private void checkVectors(RepairPlan plan) {
    List<String> unknown = new ArrayList<>(plan.columns().vectorsOfUnknownText(plan.schema()));
    unknown.removeAll(keptVectors);
    if (plan.changesAttributes() && !unknown.isEmpty()) {
      throw refusal(
          plan.name(),
          ("the source lacks the vectors %s, whose texts the repair may write. Add them to the"
                  + " source, name their texts with the option embed, or list them in the option"
                  + " keep-vectors")
              .formatted(unknown));
    }
  }

  /** A node discards these vectors, so their records would differ again after each repair. */
  private static void checkDeclaredVectors(RepairPlan plan) {
    boolean writesRows = plan.changesAttributes() || plan.count(Difference.STALE) > 0;
    for (EmbeddingSource declared : EmbeddingSource.allIn(plan.schema())) {
      if (writesRows && plan.columns().fields().contains(declared.field())) {
        throw refusal(
            plan.name(),
            Printable.of(
                ("the source has the vectors '%s', but the node embeds '%s' in their place. Leave"
                        + " that vector column out of the source, with a query or --ignore")
                    .formatted(declared.field(), declared.column())));
      }
    }
  }

  private static void checkVersions(RepairPlan plan, String field) {
    String remedy =
        "Let the writers catch up, stop them, and confirm with the option writers-stopped";
    if (Chunking.in(plan.schema()).isPresent()) {
      throw refusal(
          plan.name(),
          "the repair could add a chunk to a document that a stream has just replaced. " + remedy);
    }
    if (!plan.isVersioned()) {
      throw refusal(
          plan.name(),
          ("the source or a record to repair lacks the version '%s', so the repair could undo a"
                  + " newer write. %s")
              .formatted(field, remedy));
    }
    List<String> unwritten =
        plan.columns().unwritten(plan.schema()).stream().map(TableColumn::name).toList();
    if (plan.changesAttributes() && !unwritten.isEmpty()) {
      throw refusal(
          plan.name(),
          ("the source lacks the columns %s, and a stream's pending changes of them would be"
                  + " dropped once the repair has raised the version '%s'. %s")
              .formatted(unwritten, field, remedy));
    }
  }

  static VicinalException refusal(String name, String reason) {
    return new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        "Cannot repair '%s': %s. Nothing was changed".formatted(name, reason));
  }
}
