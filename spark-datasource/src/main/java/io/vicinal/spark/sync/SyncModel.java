package io.vicinal.spark.sync;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.document.TokenCounter;
import io.vicinal.api.internal.model.EmbeddingCache;
import io.vicinal.api.internal.model.TextVectors;
import io.vicinal.spark.functions.Embed;
import io.vicinal.spark.functions.FolderModel;
import java.io.Serializable;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Embeds the texts of a sync.
 *
 * @param folder null for the model on the class path. Only the call names it: a target's properties
 *     must not choose where texts are sent
 * @param standIn if above 0, the dimension of the one vector that all texts get without a model
 */
record SyncModel(@Nullable FolderModel folder, int standIn) implements Serializable {
  private static final long serialVersionUID = 1L;

  SyncModel(@Nullable FolderModel folder) {
    this(folder, 0);
  }

  static SyncModel of(SyncOptions options) {
    String folder = options.given().get(SyncOptions.EMBED_MODEL);
    return new SyncModel(folder == null ? null : new FolderModel(folder));
  }

  /** The model of chunks, which has to count their tokens as no {@code TextEmbedding} can. */
  SyncModel forChunks() {
    return folder == null ? new SyncModel(FolderModel.BUILT_IN) : this;
  }

  /** The same for a dry run: it counts tokens, and embeds nothing. */
  SyncModel forDryRun(int dimension) {
    return new SyncModel(folder, dimension);
  }

  TokenCounter tokenCounter() {
    return Objects.requireNonNull(folder).tokenCounter();
  }

  /** The texts of one request to an endpoint, so that a failure loses no response. */
  int textsPerCall() {
    return Math.min(
        EmbeddingCache.VECTORS_PER_SAVE, folder == null ? Integer.MAX_VALUE : folder.batchSize());
  }

  /** Empty unless the model runs behind an endpoint. */
  Optional<String> deployment() {
    return folder == null ? Optional.empty() : folder.deployment();
  }

  int dimension() {
    return folder == null ? ModelProbe.dimension() : folder.model().dimension();
  }

  /** What the target keeps to tell models apart: the earlier value, if that is of this model. */
  String identity(String earlier) {
    if (folder == null) {
      return ModelProbe.identity(earlier);
    }
    return folder.model().isNamed(earlier) ? earlier : folder.model().name();
  }

  /** Keeps a forgotten option from replacing all vectors with those of the default model. */
  void requireFolderFor(String earlier) {
    boolean isOfDefault =
        earlier.isEmpty()
            || ModelProbe.isIdentity(earlier)
            || earlier.equals(FolderModel.BUILT_IN.folder());
    if (folder == null && !isOfDefault) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          ("the target has vectors of model '%s'; expected its folder in the option '%s', or '%s'"
                  + " to embed all rows with the default model")
              .formatted(Printable.of(earlier), SyncOptions.EMBED_MODEL, SyncOptions.RELOAD));
    }
  }

  /** Embeds in a task, with the model of the {@link #identity} that the driver has found. */
  TextVectors embed(List<String> texts, String identity) {
    if (standIn > 0) {
      float[] unit = new float[standIn];
      unit[0] = 1;
      return TextVectors.of(texts, all -> Collections.nCopies(all.size(), unit));
    }
    if (folder == null) {
      return TextVectors.of(
          texts, all -> all.stream().map(text -> Embed.model().embed(text)).toList());
    }
    if (!folder.model().isNamed(identity)) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          ("an executor finds model '%s' in %s; expected '%s', as the driver does. Give all"
                  + " machines the same folder, and restart Spark after changing it")
              .formatted(folder.model().name(), folder.folder(), identity));
    }
    return folder.embedDocuments(texts);
  }
}
