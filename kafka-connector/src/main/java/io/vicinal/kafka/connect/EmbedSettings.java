package io.vicinal.kafka.connect;

import io.vicinal.embedding.SentenceEmbedder;
import io.vicinal.kafka.documents.ChunkList;
import io.vicinal.kafka.options.EmbedOptions;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Range;

/** The properties of a connector that have it compute vectors from text, and find chunks. */
final class EmbedSettings {
  private static final String EMBED = "vicinal.embed";
  private static final String MODEL = EMBED + ".model";
  private static final String THREADS = EMBED + ".threads";
  private static final String CHUNK_TEXTS = "vicinal.chunk.texts";
  private static final String CHUNK_OBJECTS = "vicinal.chunk.objects";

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
            "Folder that holds a sentence-transformers model in ONNX, or the endpoint.json of an"
                + " OpenAI-compatible endpoint. The folder must exist on every worker. Default: "
                + SentenceEmbedder.BUILT_IN)
        .define(
            THREADS,
            ConfigDef.Type.INT,
            1,
            Range.between(1, SentenceEmbedder.MAX_THREADS),
            Importance.LOW,
            "Threads that run the model for a task.")
        .define(
            CHUNK_TEXTS,
            ConfigDef.Type.STRING,
            null,
            Importance.MEDIUM,
            "The message field that lists the texts of a document's chunks. These chunks replace"
                + " all stored chunks of the document.")
        .define(
            CHUNK_OBJECTS,
            ConfigDef.Type.STRING,
            null,
            Importance.MEDIUM,
            "The message field that lists a document's chunks as objects, each with the columns of"
                + " a chunk. These chunks replace all stored chunks of the document.");
  }

  static EmbedOptions of(AbstractConfig config, Map<String, String> formatOptions) {
    EmbedOptions options =
        EmbedOptions.parse(
            EMBED,
            config.getList(EMBED),
            config.getString(MODEL),
            config.getInt(THREADS),
            formatOptions);
    return config.originals().containsKey(THREADS) ? options.withThreadsOption(THREADS) : options;
  }

  static Optional<ChunkList> chunks(AbstractConfig config) {
    return ChunkList.parse(config.getString(CHUNK_TEXTS), config.getString(CHUNK_OBJECTS));
  }
}
