package io.vicinal.flink;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.embedding.SentenceEmbedder;
import io.vicinal.testkit.MockEndpoint;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A collection of chunks for the tests of documents, and the documents that they write. */
public final class Manuals {
  /** The key {@code (doc, chunk)}, and no chunking. */
  public static final CollectionSchema UNCHUNKED =
      CollectionSchema.ofTable(
              List.of(
                  new Attribute("doc", ScalarType.STRING),
                  new Attribute("chunk", ScalarType.INT32),
                  new Attribute("title", ScalarType.STRING),
                  new Attribute("body", ScalarType.STRING),
                  VectorField.of("v", MockEndpoint.DIMENSION, Metric.EUCLIDEAN)),
              List.of("doc", "chunk"))
          .withPartitionKey("doc");

  /** The same with chunks of one {@link #paragraph} each. */
  public static final CollectionSchema SCHEMA =
      Chunking.withDigests(Chunking.of("body", "v").withTokens(16, 0).applyTo(UNCHUNKED));

  private Manuals() {}

  /** A text that fills more than half of a chunk. */
  public static String paragraph(int number) {
    return "Paragraph %06d says how to service a pump.".formatted(number);
  }

  /** The text of these paragraphs. */
  public static String text(IntStream paragraphs) {
    return paragraphs.mapToObj(Manuals::paragraph).collect(Collectors.joining("\n\n"));
  }

  public static Mutation document(String doc, String title, String body) {
    return new Mutation.Upsert(
        new VectorRecord(RecordId.of(doc), Map.of(), Map.of("title", title, "body", body)));
  }

  /** A chunk with the vector that the endpoint gives its text. */
  public static VectorRecord chunk(String doc, int number, String title, String body) {
    return VectorRecord.of(
            UNCHUNKED.key().id(List.of(doc, number)),
            "v",
            DenseVector.of(MockEndpoint.vector(body)))
        .withAttributes(Map.of("title", title, "body", body));
  }

  /** Asserts that a collection has these chunks, and no others. */
  public static void assertHas(TestNode node, String collection, VectorRecord... chunks) {
    assertThat(node.records(collection).values())
        .map(stored -> stored.only(Set.of("title", "body", "v")))
        .containsExactlyInAnyOrder(chunks);
  }

  /** The chunks that the Java client makes of documents in a new collection. */
  static Map<String, VectorRecord> freshLoad(TestNode node, Path model, List<Mutation> documents) {
    VectorCollection fresh = node.create(CollectionSpec.of("fresh", SCHEMA));
    try (SentenceEmbedder embedder = SentenceEmbedder.open(model.toString(), 1)) {
      fresh.write(embedder.forField(SCHEMA, "v").chunk(fresh, documents));
      return node.records("fresh");
    } finally {
      node.database().dropCollection("fresh");
    }
  }
}
