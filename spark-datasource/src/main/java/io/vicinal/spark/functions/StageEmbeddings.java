package io.vicinal.spark.functions;

import io.vicinal.api.internal.model.EmbeddingCache;
import io.vicinal.api.internal.model.RecentEmbeddings;
import io.vicinal.api.internal.model.TextVectors;
import java.util.List;
import java.util.function.Function;
import org.apache.spark.TaskContext;

/**
 * Lets the tasks of a stage on one executor share their vectors. Spark calls a function row by row,
 * so there is no batch in which equal texts would meet.
 */
final class StageEmbeddings {
  private static final EmbeddingCache RECENT = RecentEmbeddings.ofProcess();

  private StageEmbeddings() {}

  /** The vector of a text, by the model of a folder; the default model has an empty folder name. */
  static float[] embed(String folder, String text, Function<String, float[]> model) {
    TaskContext task = TaskContext.get();
    if (task == null) {
      return model.apply(text);
    }
    List<String> one = List.of(text);
    return RECENT
        .embed(
            task.stageId() + "/" + folder,
            one,
            1,
            missing -> TextVectors.of(one, same -> List.of(model.apply(text))))
        .inOrder(one)
        .get(0);
  }
}
