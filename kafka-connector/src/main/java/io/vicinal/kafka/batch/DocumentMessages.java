package io.vicinal.kafka.batch;

import io.vicinal.api.Attribute;
import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Mutation;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.document.DocumentBatch;
import io.vicinal.api.internal.document.DocumentBatch.StoredChunks;
import io.vicinal.api.internal.error.Invalid;
import io.vicinal.formats.KeyEvidence;
import io.vicinal.formats.mapping.ColumnRoles;
import io.vicinal.kafka.consumer.Arrival;
import io.vicinal.kafka.consumer.Feed;
import io.vicinal.kafka.documents.ChunkList;
import io.vicinal.kafka.documents.Documents;
import io.vicinal.kafka.documents.EmbeddedDocuments;
import io.vicinal.kafka.documents.ListedChunks;
import io.vicinal.kafka.embed.Embedding;
import io.vicinal.kafka.embed.TextFields;
import io.vicinal.kafka.embed.Unembedded;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Reads messages as whole documents, for one schema of their chunks.
 *
 * <p>Records can be written in an earlier schema, but documents are cut by the present settings and
 * compared with stored chunks. So their former names are resolved while they are decoded.
 */
public final class DocumentMessages {
  private final CollectionSchema chunks;
  private final Optional<Chunking> chunking;
  private final Optional<ListedChunks> listed;
  private final Embedding embedding;
  private final TextFields texts;

  private DocumentMessages(CollectionSchema chunks, Optional<ChunkList> list, Embedding embedding) {
    this.chunks = chunks;
    this.chunking = Chunking.in(chunks);
    this.listed = list.map(each -> new ListedChunks(each, chunks));
    this.embedding = embedding;
    Map<String, String> others = embedding.textsBesideChunks(chunks);
    if (list.isPresent() && !others.isEmpty()) {
      throw Invalid.configuration(
          ("Cannot embed %s beside the list '%s'; expected no such option: the collection's"
                  + " properties chunking.text and chunking.vector say what is embedded")
              .formatted(others.values(), list.get().field()));
    }
    this.texts =
        new TextFields(
            others,
            listed
                .map(ListedChunks::messageSchema)
                .orElseGet(() -> ColumnRoles.ofDocuments(chunking.orElseThrow(), chunks)));
  }

  /**
   * Empty if messages are single records.
   *
   * @throws VicinalException if the collection does not suit the options or the model
   */
  public static Optional<DocumentMessages> of(
      CollectionSchema schema, Optional<ChunkList> list, Embedding embedding) {
    return list.isPresent() || Chunking.in(schema).isPresent()
        ? Optional.of(new DocumentMessages(schema, list, embedding))
        : Optional.empty();
  }

  /** What messages are decoded for. */
  public CollectionSchema messageSchema() {
    return texts.messageSchema();
  }

  /** Takes former names, and leaves out the values of dropped attributes. */
  public <M> Decoding<M> decoding(
      Feed<M> feed,
      KeyEvidence keys,
      Map<List<String>, Map<String, String>> renamed,
      Collection<Attribute> dropped) {
    CollectionSchema messages = messageSchema();
    List<Attribute> unread = new ArrayList<>(dropped);
    unread.removeIf(
        each -> messages.layout().order().stream().anyMatch(each.name()::equalsIgnoreCase));
    Set<String> names = unread.stream().map(Attribute::name).collect(Collectors.toSet());
    var aliases = listed.map(each -> each.withObjects(renamed)).orElse(renamed);
    CollectionSchema withDropped =
        ColumnRoles.withAlternatives(messages.withAttributes(unread), names);
    return decoding(
        feed.decoder(withDropped, keys, () -> aliases)
            .andThen(change -> change.map(all -> ForeignFields.without(all, names))));
  }

  /** With a decoder for the {@link #messageSchema}. A document may be larger than a batch. */
  public <M> Decoding<M> decoding(Function<Arrival<M>, Optional<Mutation>> decoder) {
    return new Decoding<>(
        chunks,
        texts,
        arrival -> decoder.apply(arrival).map(change -> expand(arrival, change)),
        Integer.MAX_VALUE);
  }

  private Mutation expand(Arrival<?> arrival, Mutation change) {
    try {
      return listed.map(each -> each.expand(change)).orElse(change);
    } catch (VicinalException e) {
      throw arrival.blamed(e);
    }
  }

  /** An empty batch. */
  public Changes changes(String collection, StoredChunks stored) {
    return new DocumentChanges(Documents.of(collection, chunks, stored, embedding), embedding);
  }

  /**
   * Shows the chunks of a whole document, with the text of the first one as that of its vector.
   *
   * @throws VicinalException if a batch would refuse it
   */
  public Unembedded preview(String collection, Decoding.Decoded decoded) {
    StoredChunks none = (request, each) -> {};
    Mutation change = decoded.change().change();
    if (chunking.isEmpty()) {
      changes(collection, none).add(decoded);
      return decoded.change();
    }
    if (change instanceof Mutation.Partial || change instanceof Mutation.Delete) {
      return decoded.change();
    }
    Map<String, String> first = new HashMap<>(decoded.change().texts());
    DocumentBatch batch =
        new DocumentBatch(
            collection,
            TextFields.withNullable(chunks, first.keySet()),
            none,
            embedding.tokenCounter(chunking.get().vector()));
    EmbeddedDocuments.add(change, batch);
    Mutation.Replace draft = batch.drafts().get(0);
    if (!draft.chunks().isEmpty()
        && draft.chunks().get(0).attributes().get(chunking.get().text()) instanceof String text
        && !text.isBlank()) {
      first.put(chunking.get().vector(), text);
    }
    return new Unembedded(draft, first);
  }
}
