package io.vicinal.embedding;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads a model as sentence-transformers saves it. What would change its vectors and is not
 * understood is refused or reported, never passed over.
 */
final class ModelFolder {
  private static final ObjectMapper JSON = new ObjectMapper();

  private record Module(String type, Path folder) {}

  private final Path folder;
  private final ModelFiles files;

  private ModelFolder(Path folder) {
    this.folder = folder;
    this.files = new ModelFiles(folder);
  }

  static ModelParts read(Path folder) {
    try {
      return new ModelFolder(folder).parts();
    } catch (IOException e) {
      throw new ModelFiles(folder).unreadable(e);
    }
  }

  static long estimateMemory(Path folder) {
    ModelFolder model = new ModelFolder(folder);
    try {
      return model.files.loadedBytes(model.modules().get(0).folder());
    } catch (IOException e) {
      throw model.files.unreadable(e);
    }
  }

  private ModelParts parts() throws IOException {
    List<Module> modules = modules();
    List<String> types = modules.stream().map(Module::type).toList();
    Path transformer = modules.get(0).folder();
    Path tokenizer = files.required(transformer.resolve(ModelFiles.TOKENIZER));
    Path graph = files.graph(transformer);
    JsonNode poolingSettings =
        files.json(files.required(modules.get(1).folder().resolve("config.json")));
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
                files.json(folder.resolve(ModelFiles.MODEL_SETTINGS)),
                files.json(transformer.resolve(ModelFiles.TRANSFORMER_SETTINGS)))
            .parse(folder.toString(), rules, poolingSettings, preTokenizer(tokenizer));
    List<Path> contents = new ArrayList<>(List.of(tokenizer, graph));
    contents.addAll(files.weights(graph));
    return new ModelParts(
        folder.toString(),
        names(Fingerprint.of(settings, contents), encoding),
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
    for (JsonNode module : files.json(files.required(folder.resolve(ModelFiles.MODULES)))) {
      String type = module.path("type").asText().replaceFirst("^sentence_transformers\\..*\\.", "");
      modules.add(new Module(type, folder.resolve(module.path("path").asText())));
    }
    List<String> types = modules.stream().map(Module::type).toList();
    if (!types.stream().limit(2).toList().equals(List.of("Transformer", "Pooling"))) {
      throw files.refused(
          "%s has %s; expected Transformer, then Pooling".formatted(ModelFiles.MODULES, types));
    }
    return modules;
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
      throw files.refused("the config.json of its Pooling names no mode; expected one or more");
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
    throw files.refused(
        "pooling_mode %s is not supported; expected one of %s".formatted(name, known));
  }

  private TextRules baseRules(Path transformer, JsonNode poolingSettings) throws IOException {
    JsonNode settings = files.json(transformer.resolve(ModelFiles.TRANSFORMER_SETTINGS));
    int maxTokens = files.maxTokens(transformer);
    String prompt = prompt();
    if (!prompt.isEmpty() && !poolingSettings.path("include_prompt").asBoolean(true)) {
      throw files.refused(
          "a default prompt with include_prompt false is not supported; expected true");
    }
    return new TextRules(prompt, true, settings.path("do_lower_case").asBoolean(), maxTokens);
  }

  private String prompt() throws IOException {
    JsonNode settings = files.json(folder.resolve(ModelFiles.MODEL_SETTINGS));
    JsonNode name = settings.path("default_prompt_name");
    if (!name.isTextual()) {
      return "";
    }
    JsonNode prompt = settings.path("prompts").path(name.asText());
    if (!prompt.isTextual()) {
      throw files.refused(
          "%s has the default_prompt_name %s; expected one of its prompts"
              .formatted(ModelFiles.MODEL_SETTINGS, name));
    }
    return prompt.asText();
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
}
