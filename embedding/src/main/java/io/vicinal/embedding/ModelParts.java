package io.vicinal.embedding;

import ai.onnxruntime.OrtEnvironment;
import ai.onnxruntime.OrtException;
import ai.onnxruntime.OrtSession;
import ai.onnxruntime.OrtSession.SessionOptions;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * What a model consists of, before any of it is loaded.
 *
 * @param source how the user named it
 * @param tokenizer opens one that reads the given number of tokens
 * @param pooling empty if the graph gives the vector itself
 * @param modulesInGraph those that only the graph can run, for messages
 * @param normalized whether vectors are scaled to length one
 */
record ModelParts(
    String source,
    Names names,
    Encoding encoding,
    IntFunction<Tokenizer> tokenizer,
    OnnxGraph.Source graph,
    Optional<Pooling> pooling,
    List<String> modulesInGraph,
    boolean normalized) {
  private static final String BUILT_IN_GRAPH = "/all-minilm-l6-v2.onnx";

  /** Holds the names that collections keep for the two {@link ModelVariants}. */
  record Names(String base, String full) {}

  static ModelParts builtIn() {
    return new ModelParts(
        SentenceEmbedder.BUILT_IN,
        new Names(SentenceEmbedder.BUILT_IN, SentenceEmbedder.BUILT_IN),
        Encoding.uniform(new TextRules("", false, false, MiniLmEmbedder.MAX_TOKENS)),
        maxTokens -> new WordPieceTokenizer(Vocabulary.load(), maxTokens),
        ModelParts::openBuiltIn,
        Optional.of(Pooling.MEAN),
        List.of(),
        true);
  }

  VicinalException refused(String problem) {
    return refused(source, problem, null);
  }

  VicinalException refused(String problem, Throwable cause) {
    return refused(source, problem, cause);
  }

  static VicinalException refused(String source, String problem, @Nullable Throwable cause) {
    return new VicinalException(
        ErrorCode.INVALID_CONFIGURATION, "model '" + source + "': " + problem, cause);
  }

  /** Through a temporary file: as an array, the graph would take twice its 90 MB of the heap. */
  private static OrtSession openBuiltIn(OrtEnvironment environment, SessionOptions options)
      throws OrtException {
    try (InputStream in = ModelParts.class.getResourceAsStream(BUILT_IN_GRAPH)) {
      if (in == null) {
        throw Vocabulary.missing(BUILT_IN_GRAPH);
      }
      Path file = Files.createTempFile("vicinal-model-", ".onnx");
      try {
        try (OutputStream out = Files.newOutputStream(file)) {
          in.transferTo(out);
        }
        return environment.createSession(file.toString(), options);
      } finally {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw refused(
          SentenceEmbedder.BUILT_IN,
          "cannot unpack it: %s; expected 90 MB free in java.io.tmpdir, which is %s"
              .formatted(e, System.getProperty("java.io.tmpdir")),
          e);
    }
  }
}
