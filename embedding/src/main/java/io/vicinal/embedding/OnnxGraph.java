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
import java.util.Set;
import java.util.function.Function;

/**
 * Runs the neural network of a model on padded batches of tokens. {@link #run} may be called by
 * several threads at once, but not during or after {@link #close}.
 */
final class OnnxGraph implements AutoCloseable {

  private static final String SPINNING = "session.intra_op.allow_spinning";

  /** Where a graph comes from. */
  interface Source {
    OrtSession open(OrtEnvironment environment, SessionOptions options) throws OrtException;
  }

  /**
   * The tokens of a text, or of a pair of texts.
   *
   * @param secondText where the tokens of the type 1 begin; at the end if there are none
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared, and passed on without a copy.
  record Row(int[] tokens, int secondText) {}

  /** What a graph may ask for. Rows are padded with zeros on the right, which the mask hides. */
  private enum Input {
    INPUT_IDS,
    ATTENTION_MASK,
    TOKEN_TYPE_IDS,
    POSITION_IDS;

    String label() {
      return name().toLowerCase(Locale.ROOT);
    }

    int of(Row row, int position) {
      return switch (this) {
        case INPUT_IDS -> row.tokens()[position];
        case ATTENTION_MASK -> 1;
        case TOKEN_TYPE_IDS -> position < row.secondText() ? 0 : 1;
        case POSITION_IDS -> position;
      };
    }
  }

  private final OrtEnvironment environment;
  private final OrtSession session;
  private final Map<Input, OnnxJavaType> inputs;
  private final String output;

  private OnnxGraph(
      OrtEnvironment environment,
      OrtSession session,
      Map<Input, OnnxJavaType> inputs,
      String output) {
    this.environment = environment;
    this.session = session;
    this.inputs = inputs;
    this.output = output;
  }

  /**
   * Loads a graph.
   *
   * @param model its name in errors
   * @param output chooses the output that {@link #run} returns, or throws
   */
  static OnnxGraph load(
      String model, Source source, int threads, Function<Map<String, NodeInfo>, String> output) {
    OrtEnvironment environment = environment();
    try (SessionOptions options = new SessionOptions()) {
      options.setIntraOpNumThreads(threads);
      // An idle pool must not burn the cores of the job around it.
      options.addConfigEntry(SPINNING, "0");
      OrtSession session = source.open(environment, options);
      try {
        return new OnnxGraph(
            environment,
            session,
            inputs(session.getInputInfo(), model),
            output.apply(session.getOutputInfo()));
      } catch (OrtException | RuntimeException e) {
        session.close();
        throw e;
      }
    } catch (OrtException e) {
      throw ModelParts.refused(model, "ONNX Runtime cannot load it: " + e.getMessage(), e);
    }
  }

  @Override
  public void close() {
    try {
      session.close();
    } catch (OrtException e) {
      throw internal("release its session", e);
    }
  }

  /** The values of the output, row after row. There is at least one row, with one token. */
  float[] run(List<Row> rows) {
    int longest = rows.stream().mapToInt(row -> row.tokens().length).max().orElseThrow();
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

  private OnnxTensor tensor(Input input, List<Row> rows, int longest) throws OrtException {
    int[] values = new int[rows.size() * longest];
    for (int row = 0; row < rows.size(); row++) {
      Row each = rows.get(row);
      for (int i = 0; i < each.tokens().length; i++) {
        values[row * longest + i] = input.of(each, i);
      }
    }
    long[] shape = {rows.size(), longest};
    return inputs.get(input) == OnnxJavaType.INT32
        ? OnnxTensor.createTensor(environment, IntBuffer.wrap(values), shape)
        : OnnxTensor.createTensor(
            environment, LongBuffer.wrap(Arrays.stream(values).asLongStream().toArray()), shape);
  }

  private static Map<Input, OnnxJavaType> inputs(Map<String, NodeInfo> asked, String model) {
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
      throw ModelParts.refused(
          model,
          ("its graph has the inputs %s; expected input_ids, attention_mask and at most"
                  + " token_type_ids and position_ids, as integers with two dynamic axes")
              .formatted(asked.keySet()),
          null);
    }
    return types;
  }

  /** Whether a graph has an output of floats with that name and so many axes. */
  static boolean isFloats(Map<String, NodeInfo> given, String name, int axes) {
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
