package io.vicinal.testkit;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.TextAnalyzer;
import io.vicinal.api.TextField;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Records of which some are to be erased, and a search for their values in all bytes of a folder.
 */
public final class Erasure {
  public static final CollectionSchema SCHEMA =
      new CollectionSchema(
              IdType.STRING,
              List.of(VectorField.of("v", 4, Metric.EUCLIDEAN)),
              List.of(
                  new Attribute("text", ScalarType.STRING),
                  new Attribute("author", ScalarType.STRING),
                  new Attribute("note", ScalarType.STRING),
                  new Attribute("version", ScalarType.INT64)))
          .withTextField(TextField.of("text", TextAnalyzer.STANDARD))
          .withVersionField("version")
          .withTombstoneRetention(Duration.ofDays(7));

  private static final float[] VECTOR = {1234.56f, -8765.43f, 3141.59f, -2718.28f};

  /** To be deleted. Its key and text sort last, so that statistics would have them. */
  public static final VectorRecord DELETED =
      record("zkeyofthedeleted", "zztextofthedeleted", "ann", VECTOR);

  /** To be replaced by {@link #REPLACEMENT}. */
  public static final VectorRecord REPLACED =
      record("replaced", "zytextofthereplaced", "bob", 1, 1, 1, 1);

  public static final VectorRecord REPLACEMENT =
      record("replaced", "harmless", "bob", 2, 2, 2, 2)
          .withAttributes(Map.of("text", "harmless", "version", 2L));

  /** Has the only value of the column {@code note}, which is to be dropped. */
  public static final VectorRecord NOTED =
      record("noted", "harmless", "bob", 3, 3, 3, 3)
          .withAttributes(Map.of("note", "valueofthedropped", "version", 1L));

  /** Without their first letters, which a dictionary shares with the term before. */
  private static final Map<String, String> TRACES =
      Map.of(
          "key", "keyofthedeleted",
          "text", "textofthedeleted",
          "vector", bytesOf(VECTOR),
          "replaced text", "textofthereplaced",
          "dropped column", "valueofthedropped");

  /** All that {@link #tracesIn} can find. */
  public static final Set<String> ALL = TRACES.keySet();

  private Erasure() {}

  /** So many records that stay, and then those above. */
  public static List<VectorRecord> records(int others) {
    List<VectorRecord> all = new ArrayList<>();
    for (int i = 0; i < others; i++) {
      all.add(record("book-" + i, "an ordinary text, number " + i, "bob", i, i % 7, i % 3, 1));
    }
    all.addAll(List.of(DELETED, REPLACED, NOTED));
    return all;
  }

  private static VectorRecord record(String id, String text, String author, float... vector) {
    return VectorRecord.of(RecordId.of(id), "v", DenseVector.of(vector))
        .withAttributes(Map.of("text", text, "author", author, "version", 1L));
  }

  private static String bytesOf(float[] vector) {
    ByteBuffer bytes =
        ByteBuffer.allocate(vector.length * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    bytes.asFloatBuffer().put(vector);
    return new String(bytes.array(), StandardCharsets.ISO_8859_1);
  }

  /** All records of a collection. */
  public static Set<VectorRecord> scan(VectorCollection collection) {
    Set<VectorRecord> records = new HashSet<>();
    try (RecordCursor cursor = collection.scan(ScanRequest.ALL)) {
      cursor.forEachRemaining(records::add);
    }
    return records;
  }

  /** Which of {@link #ALL} the files below a folder have, each with one such file. */
  public static Map<String, Path> tracesIn(Path folder) {
    Map<String, Path> found = new TreeMap<>();
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String bytes = Files.readString(file, StandardCharsets.ISO_8859_1);
        TRACES.keySet().stream()
            .filter(name -> bytes.contains(TRACES.get(name)))
            .forEach(name -> found.put(name, file));
      }
      return found;
    } catch (IOException | UncheckedIOException e) {
      if ((e instanceof UncheckedIOException ? e.getCause() : e) instanceof NoSuchFileException
          && Files.exists(folder)) {
        // A running database has renamed or deleted a file.
        return tracesIn(folder);
      }
      throw new AssertionError("cannot search " + folder, e);
    }
  }
}
