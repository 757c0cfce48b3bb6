package io.vicinal.embedding;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.vicinal.api.VicinalException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Reads a model as sentence-transformers saves it. What would change its vectors and is not
 * understood is refused or reported, never passed over.
 */
final class ModelFolder {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String MODULES = "modules.json";
  private static final String TOKENIZER = "tokenizer.json";
  private static final String TOKENIZER_SETTINGS = "tokenizer_config.json";
  private static final String TRANSFORMER_SETTINGS = "sentence_bert_config.json";
  private static final String MODEL_SETTINGS = "config_sentence_transformers.json";
  private static final List<String> GRAPHS = List.of("onnx/model.onnx", "model.onnx");

  /** Room for the markers of any tokenizer, and some text. */
  private static final int LEAST_TOKENS = 8;

  /** A larger length is Transformers' way of saying that it knows none. */
  private static final int MOST_TOKENS = 1 << 20;

  private record Module(String type, Path folder) {}

  private final Path folder;

  private ModelFolder(Path folder) {
    this.folder = folder;
  }

  static ModelParts read(Path folder) {
    try {
      return new ModelFolder(folder).parts();
    } catch (IOException e) {
      throw unreadable(folder, e);
    }
  }

  /** Counts only what is loaded: a folder often has the weights in other formats too. */
  static long estimateMemory(Path folder) {
    try {
      ModelFolder model = new ModelFolder(folder);
      Path transformer = model.modules().get(0).folder();
      long bytes = Files.size(model.required(transformer.resolve(TOKENIZER)));
      Path graph = model.graph(transformer);
      for (Path file : model.weights(graph)) {
        bytes += Files.size(file);
      }
      return bytes + Files.size(graph);
    } catch (IOException e) {
      throw unreadable(folder, e);
    }
  }

  private static VicinalException unreadable(Path folder, IOException cause) {
    return ModelParts.refused(folder.toString(), "cannot be read: " + cause, cause);
  }

  private ModelParts parts() throws IOException {
    List<Module> modules = modules();
    List<String> types = modules.stream().map(Module::type).toList();
    Path transformer = modules.get(0).folder();
    Path tokenizer = required(transformer.resolve(TOKENIZER));
    Path graph = graph(transformer);
    JsonNode poolingSettings = json(required(modules.get(1).folder().resolve("config.json")));
    TextRules rules = baseRules(transformer, poolingSettings);
    boolean normalized = types.get(types.size() - 1).equals("Normalize");
    List<String> inGraph = types.subList(2, types.size() - (normalized ? 1 : 0));
    Pooling pooling = pooling(poolingSettings);
    // Stored with collections: what goes into it must stay as it is.
    String settings =
        String.join(
            "\n",
            String.join(",", types),
            String.join(",", pooling.modes().stream().map(mode -> mode.value).toList()),
            rules.maxTokens() + "," + rules.lowerCase(),
            rules.prompt());
    Encoding encoding =
        new EncodingParser(
                json(folder.resolve(MODEL_SETTINGS)),
                json(transformer.resolve(TRANSFORMER_SETTINGS)))
            .parse(folder.toString(), rules, poolingSettings, preTokenizer(tokenizer));
    List<Path> files = new ArrayList<>(List.of(tokenizer, graph));
    files.addAll(weights(graph));
    return new ModelParts(
        folder.toString(),
        names(Fingerprint.of(settings, files), encoding),
        encoding,
        maxTokens -> NativeTokenizer.open(tokenizer, maxTokens),
        (environment, options) -> environment.createSession(graph.toString(), options),
        inGraph.isEmpty() ? Optional.of(pooling) : Optional.empty(),
        inGraph,
        normalized);
  }

  /** A module of somebody else keeps its whole name, and so is never taken for a known one. */
  private List<Module> modules() throws IOException {
    List<Module> modules = new ArrayList<>();
    for (JsonNode module : json(required(folder.resolve(MODULES)))) {
      String type = module.path("type").asText().replaceFirst("^sentence_transformers\\..*\\.", "");
      modules.add(new Module(type, folder.resolve(module.path("path").asText())));
    }
    List<String> types = modules.stream().map(Module::type).toList();
    if (!types.stream().limit(2).toList().equals(List.of("Transformer", "Pooling"))) {
      throw refused("%s has %s; expected Transformer, then Pooling".formatted(MODULES, types));
    }
    return modules;
  }

  private Path graph(Path transformer) {
    return GRAPHS.stream()
        .map(transformer::resolve)
        .filter(Files::isRegularFile)
        .findFirst()
        .orElseThrow(
            () ->
                refused(
                    "it has none of %s; expected a model that was saved with backend=\"onnx\""
                        .formatted(GRAPHS)));
  }

  private Pooling pooling(JsonNode settings) {
    JsonNode named = settings.path("pooling_mode");
    List<Pooling.Mode> modes = new ArrayList<>();
    if (named.isTextual()) {
      modes.add(mode(named));
    } else if (named.isArray()) {
      named.forEach(each -> modes.add(mode(each)));
    } else {
      for (Pooling.Mode mode : Pooling.Mode.values()) {
        if (settings.path(mode.flag).asBoolean()) {
          modes.add(mode);
        }
      }
    }
    if (modes.isEmpty()) {
      throw refused("the config.json of its Pooling names no mode; expected one or more");
    }
    return new Pooling(modes);
  }

  private Pooling.Mode mode(JsonNode name) {
    List<String> known = new ArrayList<>();
    for (Pooling.Mode mode : Pooling.Mode.values()) {
      if (mode.value.equals(name.asText())) {
        return mode;
      }
      known.add(mode.value);
    }
    throw refused("pooling_mode %s is not supported; expected one of %s".formatted(name, known));
  }

  private TextRules baseRules(Path transformer, JsonNode poolingSettings) throws IOException {
    JsonNode settings = json(transformer.resolve(TRANSFORMER_SETTINGS));
    JsonNode tokenizer = json(transformer.resolve(TOKENIZER_SETTINGS));
    if (tokenizer.path("truncation_side").asText().equals("left")) {
      throw refused("truncation_side 'left' is not supported; expected 'right'");
    }
    String prompt = prompt();
    if (!prompt.isEmpty() && !poolingSettings.path("include_prompt").asBoolean(true)) {
      throw refused("a default prompt with include_prompt false is not supported; expected true");
    }
    double length = settings.path("max_seq_length").asDouble(0);
    if (length == 0) {
      JsonNode positions = json(transformer.resolve("config.json")).path("max_position_embeddings");
      length =
          Math.min(
              tokenizer.path("model_max_length").asDouble(Double.POSITIVE_INFINITY),
              positions.asDouble(Double.POSITIVE_INFINITY));
    }
    if (length < LEAST_TOKENS || length > MOST_TOKENS) {
      throw refused(
          "it does not say how many tokens it reads; expected a max_seq_length of %d to %d in %s"
              .formatted(LEAST_TOKENS, MOST_TOKENS, TRANSFORMER_SETTINGS));
    }
    return new TextRules(prompt, true, settings.path("do_lower_case").asBoolean(), (int) length);
  }

  private String prompt() throws IOException {
    JsonNode settings = json(folder.resolve(MODEL_SETTINGS));
    JsonNode name = settings.path("default_prompt_name");
    if (!name.isTextual()) {
      return "";
    }
    JsonNode prompt = settings.path("prompts").path(name.asText());
    if (!prompt.isTextual()) {
      throw refused(
          "%s has the default_prompt_name %s; expected one of its prompts"
              .formatted(MODEL_SETTINGS, name));
    }
    return prompt.asText();
  }

  /** The files of a graph's external weights, such as {@code model.onnx_data}. */
  private List<Path> weights(Path graph) throws IOException {
    Set<String> locations;
    try {
      locations = ExternalWeights.of(graph);
    } catch (IllegalArgumentException e) {
      throw ModelParts.refused(
          folder.toString(),
          folder.relativize(graph) + " is damaged or a Git LFS pointer; expected an ONNX graph",
          e);
    }
    Path home = graph.toAbsolutePath().normalize().getParent();
    List<Path> files = new ArrayList<>();
    for (String location : locations) {
      Path file = graph.toAbsolutePath().resolveSibling(location).normalize();
      if (!file.startsWith(home) || !Files.isRegularFile(file)) {
        throw refused(
            "%s has weights in '%s'; expected that file in the graph's folder"
                .formatted(folder.relativize(graph), location));
      }
      files.add(file);
    }
    return files;
  }

  private ModelParts.Names names(String base, Encoding encoding) {
    TextRules document = encoding.document();
    // Stored with collections, like the base fingerprint.
    String settings =
        String.join(
            "\n",
            base,
            document.maxTokens() + "," + document.strip() + "," + encoding.maxDimension(),
            document.prompt());
    boolean same = encoding.omittedBy(encoding.base()).isEmpty();
    String label = Fingerprint.label(folder);
    return new ModelParts.Names(label + base, label + (same ? base : Fingerprint.of(settings)));
  }

  /** Reads the type alone, since the file's vocabulary can take many megabytes. */
  private static String preTokenizer(Path tokenizer) throws IOException {
    try (InputStream in = Files.newInputStream(tokenizer)) {
      return JSON.reader().at("/pre_tokenizer/type").readTree(in).asText();
    } catch (JsonProcessingException e) {
      throw ModelParts.refused(
          tokenizer.toString(), "the tokenizer is damaged: " + e.getOriginalMessage(), e);
    }
  }

  /** Has no settings if there is no such file. */
  private JsonNode json(Path file) throws IOException {
    try {
      return Files.exists(file) ? JSON.readTree(file.toFile()) : MissingNode.getInstance();
    } catch (JsonProcessingException e) {
      throw refused(folder.relativize(file) + " is no JSON: " + e.getOriginalMessage());
    }
  }

  private Path required(Path file) {
    if (!Files.isRegularFile(file)) {
      throw refused(
          "it has no %s; expected a folder that sentence-transformers saved"
              .formatted(folder.relativize(file)));
    }
    return file;
  }

  private VicinalException refused(String problem) {
    return ModelParts.refused(folder.toString(), problem, null);
  }
}
