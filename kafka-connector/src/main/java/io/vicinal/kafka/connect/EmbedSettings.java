package io.vicinal.kafka.connect;

import io.vicinal.embedding.SentenceEmbedder;
import io.vicinal.kafka.EmbedOptions;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Range;

/** The properties of a connector that have it compute vectors from text. */
final class EmbedSettings {
  private static final String EMBED = "vicinal.embed";
  private static final String MODEL = EMBED + ".model";
  private static final String THREADS = EMBED + ".threads";

  private EmbedSettings() {}

  static ConfigDef definition() {
    return new ConfigDef()
        .define(
            EMBED,
            ConfigDef.Type.LIST,
            "",
            Importance.MEDIUM,
            "Vector fields to compute from text, each as FIELD=VECTOR_FIELD.")
        .define(
            MODEL,
            ConfigDef.Type.STRING,
            null,
            Importance.MEDIUM,
            "The folder of a sentence-transformers model in ONNX, or with the endpoint.json of an"
                + " OpenAI-compatible endpoint, on every worker. Default: "
                + SentenceEmbedder.BUILT_IN)
        .define(
            THREADS,
            ConfigDef.Type.INT,
            1,
            Range.between(1, SentenceEmbedder.MAX_THREADS),
            Importance.LOW,
            "Threads that run the model for a task.");
  }

  static EmbedOptions of(AbstractConfig config, Map<String, String> formatOptions) {
    return EmbedOptions.parse(
        EMBED,
        config.getList(EMBED),
        config.getString(MODEL),
        config.getInt(THREADS),
        formatOptions);
  }
}
