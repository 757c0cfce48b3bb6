package io.vicinal.core.encryption;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A collection of which everything can be recognised on a disk, and a search for it there. */
public final class Secrets {
  private static final float[] VECTOR = {1.2345678f, -9.876543f, 0.31415927f, 2.7182817f};
  private static final List<String> WORDS =
      List.of(
          "patients",
          "embedding",
          "diagnosis",
          "Jane Doe",
          "broken heart",
          "therapy",
          "long walks");

  private Secrets() {}

  /** Its specification. */
  public static CollectionSpec spec() {
    return CollectionSpec.of(
        "patients",
        new CollectionSchema(
            IdType.STRING,
            List.of(VectorField.of("embedding", VECTOR.length, Metric.EUCLIDEAN)),
            List.of(new Attribute("diagnosis", ScalarType.STRING))));
  }

  /** Some of its records, each with the same vector and text. */
  public static List<VectorRecord> records(int from, int to) {
    return IntStream.range(from, to)
        .mapToObj(i ->
            new VectorRecord(
                RecordId.of("Jane Doe " + i),
                Map.of("embedding", DenseVector.of(VECTOR)),
                Map.of("diagnosis", "broken heart")))
        .toList();
  }

  /** An attribute that the collection may get later. */
  public static List<Attribute> added() {
    return List.of(new Attribute("therapy", ScalarType.STRING));
  }

  /** Records with a value in {@linkplain #added that attribute}. */
  public static List<VectorRecord> treated(int from, int to) {
    return records(from, to).stream()
        .map(record -> record.withAttributes(Map.of("therapy", "long walks")))
        .toList();
  }

  /** What each file below a directory gives away; files that give nothing away are left out. */
  public static Map<String, Set<String>> foundIn(Path directory) throws IOException {
    Map<String, Set<String>> found = new TreeMap<>();
    try (Stream<Path> tree = Files.walk(directory)) {
      for (Path file : tree.filter(Files::isRegularFile).toList()) {
        Set<String> given = foundIn(Files.readAllBytes(file));
        if (!given.isEmpty()) {
          found.put(directory.relativize(file).toString(), given);
        }
      }
    }
    return found;
  }

  private static Set<String> foundIn(byte[] bytes) {
    // In this charset a byte is a character, and a search for text one for bytes.
    String content = new String(bytes, StandardCharsets.ISO_8859_1);
    Set<String> found = new TreeSet<>();
    for (String word : WORDS) {
      if (content.contains(word)) {
        found.add(word);
      }
    }
    for (float component : VECTOR) {
      ByteBuffer number = ByteBuffer.allocate(Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
      number.putFloat(0, component);
      // Four bytes come by chance in some file or other, and two such numbers do not.
      if (content.contains(new String(number.array(), StandardCharsets.ISO_8859_1))
          && content.contains(first())) {
        found.add("vector");
      }
    }
    return found;
  }

  private static String first() {
    ByteBuffer number = ByteBuffer.allocate(2 * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    number.putFloat(0, VECTOR[0]).putFloat(Float.BYTES, VECTOR[1]);
    return new String(number.array(), StandardCharsets.ISO_8859_1);
  }
}
