package io.vicinal.spark.functions;

import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.ModelLoader;
import io.vicinal.api.internal.document.TokenCounter;
import io.vicinal.api.internal.model.TextScorer;
import io.vicinal.api.internal.model.TextVectors;
import io.vicinal.client.RetryPolicy;
import java.io.Serializable;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.apache.spark.TaskContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Embeds or reranks with the model of a folder, which may stand for an endpoint. Only the path
 * travels with a task: each process reads the folder, and so the endpoint's key, once it needs the
 * model.
 */
public record FolderModel(String folder) implements Serializable {
  /** The model that needs no folder. */
  public static final FolderModel BUILT_IN = new FolderModel("all-MiniLM-L6-v2");

  private static final long serialVersionUID = 1L;
  private static final Logger LOG = LoggerFactory.getLogger(FolderModel.class);
  private static final Map<String, ModelLoader.Loaded> LOADED = new ConcurrentHashMap<>();

  private static final Map<String, TextScorer> RERANKERS = new ConcurrentHashMap<>();
  private static final String JARS =
      Embed.REMEDY + "; the folder of a local model also needs ai.djl.huggingface:tokenizers";

  /** About three minutes, which outlasts the longest pause that an endpoint can ask for. */
  private static final RetryPolicy OF_TASKS =
      new RetryPolicy(
          32, Duration.ofMillis(200), Duration.ofSeconds(10), RetryPolicy.UnknownOutcome.FAIL);

  /** Whether this process has the module that loads models. */
  public static boolean isAvailable() {
    return ServiceLoader.load(ModelLoader.class).findFirst().isPresent();
  }

  /** Name and dimension of the vectors of {@link #embedDocuments}. Asks no endpoint. */
  public EmbeddingModel model() {
    return loaded().model();
  }

  /** See {@link ModelLoader.Loaded#deployment}. */
  public Optional<String> deployment() {
    return loaded().deployment();
  }

  /** Measures the texts of {@link #embedDocuments}. */
  public TokenCounter tokenCounter() {
    return loaded().tokenCounter();
  }

  float[] embed(String text) {
    return StageEmbeddings.embed(folder, text, same -> retried(() -> loaded().embed(text)));
  }

  /** The number of texts that fit one request to an endpoint. */
  public int batchSize() {
    return loaded().batchSize();
  }

  /** The vectors to store, and the reasons for the texts that an endpoint refuses. */
  public TextVectors embedDocuments(List<String> texts) {
    TextVectors result = new TextVectors();
    List<String> distinct = texts.stream().distinct().toList();
    for (int first = 0; first < distinct.size(); first += batchSize()) {
      List<String> batch = distinct.subList(first, Math.min(distinct.size(), first + batchSize()));
      result.addAll(retried(() -> TextVectors.of(batch, loaded()::embedDocuments)));
    }
    return result;
  }

  /** The scores of texts for a query, by the reranking model that the folder holds. */
  public float[] score(String query, List<String> texts) {
    return retried(() -> loadOnce(RERANKERS, ModelLoader::loadReranker).score(query, texts));
  }

  /** The driver embeds constants while it plans a search, whose user is waiting: it tries once. */
  private static <T> T retried(Supplier<T> call) {
    TaskContext task = TaskContext.get();
    if (task == null) {
      return call.get();
    }
    SplittableRandom jitter = new SplittableRandom(task.taskAttemptId());
    for (int attempt = 1; ; attempt++) {
      try {
        return call.get();
      } catch (VicinalException e) {
        if (!OF_TASKS.isRetryable(e) || attempt == OF_TASKS.attempts() || task.isInterrupted()) {
          throw e;
        }
        pause(OF_TASKS.pauseAfter(attempt, jitter.nextDouble()), e);
      }
    }
  }

  private static void pause(Duration pause, VicinalException failure) {
    LOG.warn("a call of the model failed, next in {}: {}", pause, failure.getMessage());
    try {
      Thread.sleep(pause.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      failure.addSuppressed(e);
      throw failure;
    }
  }

  private ModelLoader.Loaded loaded() {
    return loadOnce(LOADED, ModelLoader::load);
  }

  private <T> T loadOnce(Map<String, T> models, BiFunction<ModelLoader, String, T> load) {
    try {
      return models.computeIfAbsent(folder, path -> load.apply(loader(), path));
    } catch (NoClassDefFoundError e) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          "Cannot load the model %s without the class %s%s".formatted(folder, e.getMessage(), JARS),
          e);
    }
  }

  static ModelLoader loader() {
    return ServiceLoader.load(ModelLoader.class)
        .findFirst()
        .orElseThrow(() ->
            new VicinalException(
                ErrorCode.INVALID_CONFIGURATION,
                "Cannot embed: no model is on the class path" + JARS));
  }
}
