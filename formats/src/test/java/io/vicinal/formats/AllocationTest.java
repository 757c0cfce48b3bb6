package io.vicinal.formats;

import static io.vicinal.formats.AvroWriting.row;
import static io.vicinal.formats.AvroWriting.schema;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Random;
import org.apache.avro.Schema;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A component takes 12 bytes: as it is read, in the vector, and in the copy that the schema checks.
 * One of Avro's doubles takes 20. A box would add 16 or more.
 */
class AllocationTest {
  private static final int DIMENSION = 4096;
  private static final int ROUNDS = 10;
  private static final int FLOAT_BYTES = 14;
  private static final CollectionSchema SCHEMA =
      new CollectionSchema(
          IdType.INT64, List.of(VectorField.of("v", DIMENSION, Metric.DOT)), List.of());
  private static final List<Float> COMPONENTS =
      new Random(1).doubles(DIMENSION, -1, 1).mapToObj(each -> (float) each).toList();

  @ParameterizedTest
  @ValueSource(strings = {"'float'", "['null', 'float']"})
  void boxesNoFloatOfAvro(String item) {
    Schema schema = arrayOf(item);

    assertThat(perComponent(AvroWriting.bytes(row(schema, COMPONENTS)), avro(schema)))
        .isLessThan(FLOAT_BYTES);
  }

  @Test
  void boxesNoDoubleOfAvro() {
    Schema schema = arrayOf("['null', 'double']");
    List<Double> doubles = COMPONENTS.stream().map(Float::doubleValue).toList();

    assertThat(perComponent(AvroWriting.bytes(row(schema, doubles)), avro(schema)))
        .isLessThan(FLOAT_BYTES + Double.BYTES);
  }

  @Test
  void growsAnArrayOfManyBlocksByDoubling() {
    Schema schema = arrayOf("'float'");

    assertThat(perComponent(AvroWriting.inBlocks(row(schema, COMPONENTS)), avro(schema)))
        .isLessThan(FLOAT_BYTES + 4 * Float.BYTES);
  }

  @Test
  void makesNoObjectOfANumberInJson() {
    String row = "{'v': " + COMPONENTS + "}";

    assertThat(perComponent(Docs.utf8(row), "format=json")).isLessThan(FLOAT_BYTES);
    assertThat(perComponent(Docs.utf8("{'op': 'u', 'after': " + row + "}"), "format=debezium-json"))
        .isLessThan(FLOAT_BYTES);
  }

  /** The bytes that decoding allocates, once it has given the right vector. */
  private static double perComponent(byte[] value, String... options) {
    MessageDecoder decoder = MessageFormat.of(Docs.options(options)).decoder(SCHEMA);
    Message message = Docs.message(Docs.utf8("7"), value);
    assertThat(decoder.decode(message)).isEqualTo(expected());

    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    for (int i = 0; i < ROUNDS; i++) {
      decoder.decode(message);
    }
    return (double) (threads.getCurrentThreadAllocatedBytes() - before) / ROUNDS / DIMENSION;
  }

  private static Mutation expected() {
    float[] vector = new float[DIMENSION];
    for (int i = 0; i < DIMENSION; i++) {
      vector[i] = COMPONENTS.get(i);
    }
    return new Mutation.Upsert(VectorRecord.of(Docs.ID, "v", DenseVector.of(vector)));
  }

  private static Schema arrayOf(String item) {
    return schema("v: {'type': 'array', 'items': " + item + "}");
  }

  private static String[] avro(Schema schema) {
    return new String[] {"format=avro", "avro-schema=" + schema};
  }
}
