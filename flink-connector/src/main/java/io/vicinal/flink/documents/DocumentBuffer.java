package io.vicinal.flink.documents;

import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.document.DocumentBatch;
import io.vicinal.api.internal.model.TextVectors;
import io.vicinal.client.Retries;
import io.vicinal.flink.batch.Batching;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Gathers the changes whose chunks need vectors, so that they share reads and requests to the
 * model: {@link #add} them, {@link #embedSome} until none is left, {@link #leaveOut} the {@link
 * #refusals}, and {@link #take} the replacements. The model is loaded with the first change. For
 * the task's thread.
 *
 * <p>No method waits or retries, and each may be repeated. An error is the fault of a change unless
 * it is {@linkplain Retries#isRetryable retryable} or {@link ErrorCode#INVALID_CONFIGURATION}.
 */
public final class DocumentBuffer implements AutoCloseable {
  private final DocumentOptions options;
  private final CollectionSchema schema;
  private final Supplier<ChunkStore> connect;
  private final RecentVectors recent = new RecentVectors();
  private final Queue<String> unembedded = new ArrayDeque<>();
  private @Nullable Opened opened;
  private @Nullable DocumentBatch batch;
  private int changes;

  private record Opened(ChunkStore store, ChunkEmbedder embedder) {}

  /** For a writer in that schema, which need not be one of chunks. */
  public DocumentBuffer(
      DocumentOptions options, CollectionSchema schema, Supplier<ChunkStore> connect) {
    this.options = options;
    this.schema = schema;
    this.connect = connect;
  }

  /** Whether chunks that were cut elsewhere leave their vectors to the sink. */
  public boolean embeds(Mutation.Replace change) {
    return chunking()
        .filter(chunking -> change.chunks().stream().anyMatch(each -> lacksVector(each, chunking)))
        .isPresent();
  }

  private static boolean lacksVector(VectorRecord chunk, Chunking chunking) {
    return chunk.attributes().get(chunking.text()) instanceof String text
        && !text.isBlank()
        && !chunk.vectors().containsKey(chunking.vector());
  }

  private Optional<Chunking> chunking() {
    return blameless(() -> Chunking.in(schema));
  }

  /** That of the collection, for a converter that writes documents. */
  public Chunking requiredChunking() {
    return chunking()
        .orElseThrow(() ->
            new VicinalException(
                ErrorCode.INVALID_CONFIGURATION,
                "Cannot write documents; expected a collection with the property"
                    + " 'chunking.text'"));
  }

  /**
   * Adds a change of a document, or a replacement that the sink {@link #embeds}. Before a patch or
   * a merge, all replacements that were taken must be acknowledged.
   *
   * @return the number of the change among those since the last {@link #take}
   */
  public int add(Mutation change) {
    DocumentBatch open = blameless(this::batch);
    if (change instanceof Mutation.Replace chunks) {
      open.addChunks(chunks);
    } else if (change instanceof Mutation.Partial && options.staged()) {
      throw DocumentOptions.noPatches(opened().store().name());
    } else {
      open.add(change);
    }
    return changes++;
  }

  private DocumentBatch batch() {
    if (batch == null) {
      ChunkStore store = opened().store();
      ChunkEmbedder embedder = opened().embedder();
      batch =
          new DocumentBatch(
              store.name(),
              store.prepare(requiredChunking(), embedder.model()),
              (request, each) ->
                  blameless(() -> {
                    store.scan(request, each);
                    return request;
                  }),
              embedder.tokenCounter());
    }
    return batch;
  }

  private Opened opened() {
    if (opened == null) {
      opened =
          new Opened(
              connect.get(),
              ChunkEmbedder.open(options.model(), schema, requiredChunking().vector()));
    }
    return opened;
  }

  /** Whether there is nothing to {@link #take}, not even the settings of a refused change. */
  public boolean isEmpty() {
    return batch == null;
  }

  /** Whether the changes fill a batch. */
  public boolean isFull(Batching limits) {
    return batch != null && (changes >= limits.rows() || batch.bytes() >= limits.bytes());
  }

  /**
   * Runs the model once, unless all chunks have their vectors.
   *
   * @return the number of texts that it gave the model
   */
  public int embedSome() {
    DocumentBatch open = Objects.requireNonNull(batch);
    if (unembedded.isEmpty()) {
      for (String text : open.missingTexts()) {
        recent
            .find(text)
            .ifPresentOrElse(
                vector -> open.supply(List.of(text), List.of(vector)), () -> unembedded.add(text));
      }
    }
    ChunkEmbedder embedder = opened().embedder();
    List<String> texts = unembedded.stream().limit(embedder.batchSize()).toList();
    if (!texts.isEmpty()) {
      TextVectors result = TextVectors.of(texts, embedder::embed);
      open.supply(result);
      result.vectors().forEach(recent::add);
      texts.forEach(text -> unembedded.remove());
    }
    return texts.size();
  }

  /** Whether the model is an endpoint's, which may refuse a text that was added. */
  public boolean mayRefuse() {
    return opened().embedder().isEndpoint();
  }

  /** The errors of the changes whose texts the endpoint has refused, by their numbers. */
  public SortedMap<Integer, VicinalException> refusals() {
    return Objects.requireNonNull(batch).refusals();
  }

  /** Drops changes by their numbers. Patches that built on them may need more vectors. */
  public void leaveOut(Set<Integer> numbers) {
    batch = Objects.requireNonNull(batch).without(numbers::contains);
  }

  /** The replacements in the order of their changes. It leaves the buffer empty. */
  public List<Mutation.Replace> take() {
    List<Mutation.Replace> replacements = Objects.requireNonNull(batch).replacements();
    batch = null;
    changes = 0;
    return replacements;
  }

  /** Runs a step whose failure must not make a dead letter. */
  private static <T> T blameless(Supplier<T> step) {
    try {
      return step.get();
    } catch (VicinalException e) {
      if (Retries.isRetryable(e) || e.code() == ErrorCode.INVALID_CONFIGURATION) {
        throw e;
      }
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION, e.code() + ": " + e.getMessage(), e);
    }
  }

  @Override
  public void close() {
    if (opened != null) {
      opened.embedder().close();
      opened.store().close();
    }
  }
}
