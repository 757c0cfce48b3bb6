package io.vicinal.kafka;

import io.vicinal.api.Attribute;
import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.Metric;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.testkit.MockEndpoint;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Documents of paragraphs that each make one chunk, and a collection for them. */
public final class Manuals {
  public static final CollectionSchema DOCUMENTS =
      CollectionSchema.ofTable(
          List.of(
              new Attribute("doc", ScalarType.STRING),
              VectorField.of("v", MockEndpoint.DIMENSION, Metric.EUCLIDEAN),
              new Attribute("title", ScalarType.STRING),
              new Attribute("body", ScalarType.STRING)),
          List.of("doc"));

  public static final CollectionSchema CHUNKS =
      Chunking.withDigests(Chunking.of("body", "v").withTokens(32, 0).chunks(DOCUMENTS, "chunk"));

  private Manuals() {}

  /** A new topic of one partition, and a collection of three shards. */
  public static Books books(Platform platform, CollectionSchema schema) {
    Books books = platform.topic(1);
    platform.database().createCollection(new CollectionSpec(books.name(), schema, 3));
    return books;
  }

  /** More than half a chunk. */
  public static String paragraph(Object word) {
    return "Part %s tells how the pump is opened, cleaned, oiled and closed again in spring."
        .formatted(word);
  }

  public static String text(Object... words) {
    return Stream.of(words).map(Manuals::paragraph).collect(Collectors.joining("\n\n"));
  }

  /** A column of each chunk, as {@code id=value}. */
  public static List<String> values(Books books, String column) {
    return books.records().values().stream().map(chunk -> show(chunk, column)).toList();
  }

  private static String show(VectorRecord chunk, String column) {
    return chunk.id().toString().replaceAll("[^\\w]", "") + "=" + chunk.attributes().get(column);
  }
}
