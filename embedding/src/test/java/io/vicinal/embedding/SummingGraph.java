package io.vicinal.embedding;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/**
 * Writes an ONNX graph that stands in for a cross-encoder. Its logit is the sum of the ids of the
 * tokens, in which those of the second text count twice. The numbers are those of onnx.proto.
 */
final class SummingGraph {

  private static final int FLOAT = 1;
  private static final int INT64 = 7;

  private SummingGraph() {}

  static byte[] bytes() {
    byte[] graph =
        field(
            7,
            node("Mul", "masked", List.of("input_ids", "attention_mask")),
            node("Mul", "second", List.of("masked", "token_type_ids")),
            node("Add", "both", List.of("masked", "second")),
            node(
                "Cast",
                "floats",
                List.of("both"),
                field(5, text(1, "to"), number(3, FLOAT), number(20, 2))),
            node(
                "ReduceSum",
                "logits",
                List.of("floats"),
                field(5, text(1, "axes"), number(8, 1), number(20, 7))),
            text(2, "sum"),
            tensor(11, "input_ids", INT64, "tokens"),
            tensor(11, "attention_mask", INT64, "tokens"),
            tensor(11, "token_type_ids", INT64, "tokens"),
            tensor(12, "logits", FLOAT, "labels"));
    return join(number(1, 7), graph, field(8, number(2, 11)));
  }

  private static byte[] node(String operator, String output, List<String> inputs, byte[]... more) {
    byte[][] named = inputs.stream().map(input -> text(1, input)).toArray(byte[][]::new);
    return field(1, join(named), text(2, output), text(4, operator), join(more));
  }

  private static byte[] tensor(int field, String name, int type, String secondAxis) {
    byte[] shape = field(2, field(1, text(2, "rows")), field(1, text(2, secondAxis)));
    return field(field, text(1, name), field(2, field(1, number(1, type), shape)));
  }

  private static byte[] text(int field, String value) {
    return field(field, value.getBytes(StandardCharsets.UTF_8));
  }

  private static byte[] number(int field, int value) {
    return join(varint(field << 3), varint(value));
  }

  private static byte[] field(int field, byte[]... parts) {
    byte[] content = join(parts);
    return join(varint((field << 3) | 2), varint(content.length), content);
  }

  private static byte[] varint(int value) {
    return value < 128
        ? new byte[] {(byte) value}
        : join(new byte[] {(byte) (value | 128)}, varint(value >>> 7));
  }

  private static byte[] join(byte[]... parts) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    Arrays.stream(parts).forEach(all::writeBytes);
    return all.toByteArray();
  }
}
