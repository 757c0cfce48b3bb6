package io.vicinal.embedding;

import ai.onnxruntime.NodeInfo;
import ai.onnxruntime.OnnxJavaType;
import ai.onnxruntime.OnnxTensor;
import ai.onnxruntime.OrtEnvironment;
import ai.onnxruntime.OrtException;
import ai.onnxruntime.OrtSession;
import ai.onnxruntime.OrtSession.SessionOptions;
import ai.onnxruntime.TensorInfo;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.embedding.jni.OnnxBinding;
import java.io.IOException;
import java.nio.FloatBuffer;
import java.nio.IntBuffer;
import java.nio.LongBuffer;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The neural network of a model: padded batches of tokens in, one vector a row out. {@link #embed}
 * may be called by several threads at once, but not during or after {@link #close}.
 */
final class OnnxEncoder implements AutoCloseable {
  /** The output of a graph that holds all modules of its model, not only the transformer. */
  static final String SENTENCE_OUTPUT = "sentence_embedding";

  private static final List<String> TOKEN_OUTPUTS =
      List.of("last_hidden_state", "token_embeddings");
  private static final String SPINNING = "session.intra_op.allow_spinning";

  /** Where a graph comes from. */
  interface Graph {
    OrtSession open(OrtEnvironment environment, SessionOptions options) throws OrtException;
  }

  /** What a graph may ask for. Rows are padded with zeros on the right, which the mask hides. */
  private enum Input {
    INPUT_IDS,
    ATTENTION_MASK,
    TOKEN_TYPE_IDS,
    POSITION_IDS;

    String label() {
      return name().toLowerCase(Locale.ROOT);
    }

    int of(int[] tokens, int position) {
      return switch (this) {
        case INPUT_IDS -> tokens[position];
        case ATTENTION_MASK -> 1;
        case TOKEN_TYPE_IDS -> 0;
        case POSITION_IDS -> position;
      };
    }
  }

  private final OrtEnvironment environment;
  private final OrtSession session;
  private final Map<Input, OnnxJavaType> inputs;
  private final String output;
  private final Optional<Pooling> pooling;

  private OnnxEncoder(OrtEnvironment environment, OrtSession session, ModelParts parts)
      throws OrtException {
    this.environment = environment;
    this.session = session;
    this.inputs = inputs(session.getInputInfo(), parts);
    this.output = output(session.getOutputInfo(), parts);
    this.pooling = parts.pooling();
  }

  static OnnxEncoder load(ModelParts parts, int threads) {
    OrtEnvironment environment = environment();
    try (SessionOptions options = new SessionOptions()) {
      options.setIntraOpNumThreads(threads);
      // An idle pool must not burn the cores of the job around it.
      options.addConfigEntry(SPINNING, "0");
      OrtSession session = parts.graph().open(environment, options);
      try {
        return new OnnxEncoder(environment, session, parts);
      } catch (OrtException | RuntimeException e) {
        session.close();
        throw e;
      }
    } catch (OrtException e) {
      throw parts.refused("ONNX Runtime cannot load it: " + e.getMessage(), e);
    }
  }

  /**
   * One vector a row.
   *
   * @param rows tokens of each text, at least one row and one token
   */
  float[][] embed(List<int[]> rows) {
    int longest = rows.stream().mapToInt(row -> row.length).max().orElseThrow();
    float[] values = run(rows, longest);
    int each = values.length / rows.size();
    float[][] vectors = new float[rows.size()][];
    for (int row = 0; row < vectors.length; row++) {
      int start = row * each;
      int tokens = rows.get(row).length;
      vectors[row] =
          pooling.isPresent()
              ? pooling.get().pool(new Pooling.States(values, start, tokens, each / longest))
              : Arrays.copyOfRange(values, start, start + each);
    }
    return vectors;
  }

  @Override
  public void close() {
    try {
      session.close();
    } catch (OrtException e) {
      throw internal("release its session", e);
    }
  }

  private float[] run(List<int[]> rows, int longest) {
    Map<String, OnnxTensor> tensors = new HashMap<>();
    try {
      for (Input input : inputs.keySet()) {
        tensors.put(input.label(), tensor(input, rows, longest));
      }
      try (OrtSession.Result result = session.run(tensors, Set.of(output))) {
        FloatBuffer buffer = ((OnnxTensor) result.get(0)).getFloatBuffer();
        float[] values = new float[buffer.remaining()];
        buffer.get(values);
        return values;
      }
    } catch (OrtException e) {
      throw internal("run a batch of " + rows.size() + " texts of " + longest + " tokens", e);
    } finally {
      tensors.values().forEach(OnnxTensor::close);
    }
  }

  private OnnxTensor tensor(Input input, List<int[]> rows, int longest) throws OrtException {
    int[] values = new int[rows.size() * longest];
    for (int row = 0; row < rows.size(); row++) {
      int[] tokens = rows.get(row);
      for (int i = 0; i < tokens.length; i++) {
        values[row * longest + i] = input.of(tokens, i);
      }
    }
    long[] shape = {rows.size(), longest};
    return inputs.get(input) == OnnxJavaType.INT32
        ? OnnxTensor.createTensor(environment, IntBuffer.wrap(values), shape)
        : OnnxTensor.createTensor(
            environment, LongBuffer.wrap(Arrays.stream(values).asLongStream().toArray()), shape);
  }

  private static Map<Input, OnnxJavaType> inputs(Map<String, NodeInfo> asked, ModelParts parts) {
    Map<Input, OnnxJavaType> types = new EnumMap<>(Input.class);
    for (Input input : Input.values()) {
      NodeInfo node = asked.get(input.label());
      if (node != null
          && node.getInfo() instanceof TensorInfo tensor
          && Arrays.equals(tensor.getShape(), new long[] {-1, -1})
          && (tensor.type == OnnxJavaType.INT64 || tensor.type == OnnxJavaType.INT32)) {
        types.put(input, tensor.type);
      }
    }
    if (types.size() < asked.size()
        || !types.keySet().containsAll(Set.of(Input.INPUT_IDS, Input.ATTENTION_MASK))) {
      throw parts.refused(
          ("its graph has the inputs %s; expected input_ids, attention_mask and at most"
                  + " token_type_ids and position_ids, as integers with two dynamic axes")
              .formatted(asked.keySet()));
    }
    return types;
  }

  private static String output(Map<String, NodeInfo> given, ModelParts parts) {
    if (parts.pooling().isEmpty()) {
      if (!isFloats(given, SENTENCE_OUTPUT, 2)) {
        throw parts.refused(
            ("its modules %s are not supported outside its graph, which has the outputs %s;"
                    + " expected an export of all modules, with the output %s")
                .formatted(parts.modulesInGraph(), given.keySet(), SENTENCE_OUTPUT));
      }
      return SENTENCE_OUTPUT;
    }
    // Exporters that name no output number them, and the hidden states come first.
    return Stream.concat(TOKEN_OUTPUTS.stream(), given.keySet().stream().limit(1))
        .filter(name -> !name.equals("logits") && isFloats(given, name, 3))
        .findFirst()
        .orElseThrow(
            () ->
                parts.refused(
                    "its graph has the outputs %s; expected one of %s, with a vector for each token"
                        .formatted(given.keySet(), TOKEN_OUTPUTS)));
  }

  private static boolean isFloats(Map<String, NodeInfo> given, String name, int axes) {
    NodeInfo node = given.get(name);
    return node != null
        && node.getInfo() instanceof TensorInfo tensor
        && tensor.getShape().length == axes
        && (tensor.type == OnnxJavaType.FLOAT || tensor.type == OnnxJavaType.FLOAT16);
  }

  private static OrtEnvironment environment() {
    try {
      return OnnxBinding.environment();
    } catch (IOException e) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          "ONNX Runtime's native library: expected Linux with glibc, macOS on ARM or Windows, and a"
              + " writable java.io.tmpdir that allows execution; found "
              + System.getProperty("os.name")
              + " on "
              + System.getProperty("os.arch")
              + ", java.io.tmpdir="
              + System.getProperty("java.io.tmpdir"),
          e);
    }
  }

  private static VicinalException internal(String what, OrtException cause) {
    return new VicinalException(
        ErrorCode.INTERNAL, "ONNX Runtime failed to " + what + ": " + cause.getMessage(), cause);
  }
}
