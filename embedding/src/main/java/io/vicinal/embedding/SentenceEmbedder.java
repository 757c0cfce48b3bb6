package io.vicinal.embedding;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.embedding.endpoint.EndpointFile;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.IntConsumer;

/**
 * Turns text into the vectors that sentence-transformers gives, with the built-in model or one in a
 * folder. Nothing is downloaded.
 *
 * <p>A folder needs {@code modules.json}, {@code tokenizer.json}, the settings of its pooling, and
 * {@code onnx/model.onnx} or {@code model.onnx}. Other modules than Pooling and Normalize, such as
 * Dense, must be part of the graph.
 *
 * <p>A folder with {@code endpoint.json} instead stands for a model behind an OpenAI-compatible
 * endpoint, to which the texts are sent.
 *
 * <p>Use {@link #forField} to fill or search a collection: it applies the model's prompts for
 * documents and queries. {@link #embedAll(List)} applies only the default prompt.
 *
 * <p>Thread-safe. A call runs on its caller's thread plus {@code threads - 1} of the embedder's
 * own. {@link #close} waits for running calls of a local model.
 *
 * <p>Paper: Reimers and Gurevych, <a href="https://arxiv.org/abs/1908.10084">Sentence-BERT</a>.
 */
public final class SentenceEmbedder implements AutoCloseable {
  /** The name of the model of {@link MiniLmEmbedder}. */
  public static final String BUILT_IN = EmbeddingSource.BUILT_IN_MODEL;

  /** The most threads of an embedder. */
  public static final int MAX_THREADS = 1024;

  private final Model loaded;

  private SentenceEmbedder(Model loaded) {
    this.loaded = loaded;
  }

  /**
   * Loads a model, which takes a second or more.
   *
   * @param model {@value #BUILT_IN}, or the path of a folder
   * @param threads that compute each call, 1 to {@value #MAX_THREADS}
   * @throws VicinalException {@code INVALID_ARGUMENT} for another number of threads; {@code
   *     INVALID_CONFIGURATION} if the model is not there, has a part that is not supported, or does
   *     not run on this platform
   */
  public static SentenceEmbedder open(String model, int threads) {
    checkThreads("an embedder", threads);
    return new SentenceEmbedder(load(model, threads));
  }

  static void checkThreads(String owner, int threads) {
    if (threads < 1 || threads > MAX_THREADS) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "threads of %s: expected 1 to %d, found %d".formatted(owner, MAX_THREADS, threads));
    }
  }

  /**
   * Estimates the bytes of native memory that a folder's model holds while it is open, from the
   * sizes of its graph, weights and tokenizer. Running calls take more. An endpoint counts as 0.
   *
   * @throws VicinalException {@code INVALID_CONFIGURATION} if one of those files cannot be read
   */
  public static long estimateMemory(Path folder) {
    return EndpointFile.isIn(folder) ? 0 : ModelFolder.estimateMemory(folder);
  }

  private static Model load(String model, int threads) {
    if (model.equals(BUILT_IN)) {
      return OnnxModel.load(ModelParts.builtIn(), threads);
    }
    if (!new File(model).isDirectory()) {
      throw ModelParts.refused(
          model,
          "no such folder; expected %s, or the folder of a model on this machine"
              .formatted(BUILT_IN),
          null);
    }
    Path folder = Path.of(model);
    return EndpointFile.isIn(folder)
        ? EndpointModel.open(folder)
        : OnnxModel.load(ModelFolder.read(folder), threads);
  }

  /**
   * Name and dimension of the vectors of {@link #embedAll(List)}. A folder's model has the folder's
   * name and a fingerprint of its weights, tokenizer and settings, as in {@code
   * e5-small-v2@3f9c01a2b7de}.
   */
  public EmbeddingModel model() {
    return loaded.model();
  }

  /** The models that a field may name for {@link #forField} to accept it. */
  public List<EmbeddingModel> fieldModels() {
    return loaded.fieldModels();
  }

  /**
   * Returns the embedder whose vectors match those of a field. A field that names {@link #model()}
   * keeps the document vectors of release 0.2.0, with a warning if the library's differ.
   *
   * @throws VicinalException {@code INVALID_CONFIGURATION} as {@link EmbeddingModel#check} and
   *     {@link #forNewField} do
   */
  public FieldEmbedder forField(CollectionSchema schema, String field) {
    return loaded.forField(schema, field);
  }

  /**
   * Returns the embedder for a field that has no vectors yet. It gives those of {@code
   * encode_document} and {@code encode_query}.
   *
   * @throws VicinalException {@code INVALID_CONFIGURATION} if the model has settings that cannot be
   *     applied, such as a chat template
   */
  public FieldEmbedder forNewField() {
    return loaded.forNewField();
  }

  /**
   * The vectors of {@code texts}, in their order, as {@code encode} gives them without {@code
   * truncate_dim}. Texts of similar length are computed together, so one call with many texts is
   * faster than many calls with one. Equal texts are computed once. A text that is longer than the
   * model reads is truncated, which is counted and logged as a warning.
   *
   * @throws VicinalException {@code INVALID_ARGUMENT} if a text is null, gives the model no token,
   *     or is refused by an endpoint that takes other texts; {@code UNAVAILABLE} if the embedder is
   *     closed. An endpoint is tried once: {@code UNAVAILABLE} or {@code OVERLOADED} if it is down,
   *     refuses the key or asks for a pause, and {@code INVALID_CONFIGURATION} if it refuses every
   *     text or its response is wrong
   */
  public List<float[]> embedAll(List<String> texts) {
    return embedAll(texts, index -> {});
  }

  /**
   * As {@link #embedAll(List)}, and passes the index of each truncated text to {@code truncated}.
   */
  public List<float[]> embedAll(List<String> texts, IntConsumer truncated) {
    return new DistinctTexts(loaded::embedAll).embed(texts, truncated);
  }

  /**
   * How many texts always fit one request to the model's endpoint; empty if the model runs in this
   * process. A call that fails loses the responses that it had, so a caller that retries should
   * pass no more.
   */
  public OptionalInt textsPerRequest() {
    return loaded.textsPerRequest();
  }

  /** Releases the native memory after running calls have ended. Idempotent. */
  @Override
  public void close() {
    loaded.close();
  }
}
