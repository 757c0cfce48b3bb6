package io.vicinal.protocol.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SparseField;
import io.vicinal.api.SparseVector;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.protocol.records.RecordCodec;
import io.vicinal.protocol.records.UpsertRequest;
import java.math.BigDecimal;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Requests read as streams have the values that Jackson's own trees have. */
class TreeReaderTest {
  private static final RecordCodec CODEC =
      new RecordCodec(
          new CollectionSchema(
              IdType.INT64,
              List.of(VectorField.of("attributes", 2, Metric.MANHATTAN)),
              List.of(new SparseField("s")),
              List.of(
                  new Attribute("vector", ScalarType.JSON),
                  new Attribute("values", ScalarType.JSON))));

  @Test
  void roundsEachComponentToTheNearestFloat() {
    Random random = new Random(29);
    List<String> numbers = IntStream.range(0, 5000).mapToObj(i -> number(random)).toList();

    JsonNode vector = request("{'vector': " + numbers + "}", JsonNode.class).get("vector");

    assertThat(vector).isInstanceOf(VectorNode.class);
    DenseVector read = RecordCodec.decodeVector(vector, "query");
    for (int i = 0; i < numbers.size(); i++) {
      assertThat(read.component(i)).as(numbers.get(i)).isEqualTo(Float.parseFloat(numbers.get(i)));
    }
  }

  @Test
  void keepsEveryDigitOutsideVectorsWhateverTheNamesAndTheirOrder() {
    String json =
        """
        {'records': [{
          'attributes': {'vector': [0.10, 16777217], 'values': {'vectors': [[1.00000000001]]}},
          'vectors': {'s': {'values': [0.5], 'indices': [16777217]}, 'attributes': [1, 2.5]},
          'id': 9007199254740993}]}
        """;

    VectorRecord record = request(json, UpsertRequest.class).decode(CODEC).get(0);

    assertThat(record.attributes())
        .containsEntry("vector", "[0.10,16777217]")
        .containsEntry("values", "{\"vectors\":[[1.00000000001]]}");
    assertThat(record.sparseVectors())
        .containsEntry("s", SparseVector.of(new int[] {16777217}, new float[] {0.5f}));
    assertThat(List.of(record))
        .isEqualTo(Json.read(json.replace('\'', '"'), UpsertRequest.class, "body").decode(CODEC));
  }

  @Test
  void namesTheComponentThatIsNoFloat() {
    assertThatThrownBy(() -> vector("[1, 2, 1e39]"))
        .hasMessageStartingWith("query: component 2 is 1E+39, which is outside of float32");
    assertThatThrownBy(() -> vector("[1, 'x', 3]"))
        .hasMessage("query: component 1 is \"x\"; expected a number");
    assertThatThrownBy(() -> vector("[[1, 2.50]]"))
        .hasMessage("query: component 0 is [1,2.50]; expected a number");
    assertThatThrownBy(() -> vector("[1" + "0".repeat(100) + "]"))
        .hasMessageContaining("component 0 is 1" + "0".repeat(79) + "…, which is outside");
  }

  /** Half of them are next to the middle between two floats, where rounding twice goes wrong. */
  private static String number(Random random) {
    float near = (float) (random.nextGaussian() * Math.pow(10, random.nextInt(70) - 40));
    BigDecimal middle = new BigDecimal(near + Math.ulp(near) / 2.0);
    return switch (random.nextInt(4)) {
      case 0 -> middle.add(middle.ulp().movePointLeft(3)).toString();
      case 1 -> middle.subtract(middle.ulp().movePointLeft(3)).toString();
      case 2 -> Long.toString(random.nextLong() >> random.nextInt(63));
      default -> Double.toString(near * 1.1);
    };
  }

  private static DenseVector vector(String json) {
    return RecordCodec.decodeVector(
        request("{'vector': " + json + "}", JsonNode.class).get("vector"), "query");
  }

  private static <T> T request(String json, Class<T> type) {
    return Json.readRequest(json.replace('\'', '"').getBytes(UTF_8), type, "body");
  }
}
