package io.vicinal.flink.documents;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import java.io.Serializable;
import java.util.Map;

/**
 * Says how a sink writes documents and embeds texts.
 *
 * @param model the built-in one's name, or the folder of a model or an endpoint
 * @param staged whether the collection shows the sink's writes only after a checkpoint
 * @param sentModels the model of each field whose vectors the job computes, as the user says
 */
public record DocumentOptions(String model, boolean staged, Map<String, String> sentModels)
    implements Serializable {
  /** The name of the built-in model, whose own class may be absent. */
  public static final String BUILT_IN_MODEL = "all-MiniLM-L6-v2";

  /** The refusal of patches in a sink whose writes are staged. */
  public static VicinalException noPatches(String collection) {
    return new VicinalException(
        ErrorCode.INVALID_CONFIGURATION,
        ("Cannot patch or merge documents of collection '%s' exactly once: a patch builds on the"
                + " stored chunks, and would miss those that wait for their checkpoint. Write whole"
                + " documents (from PostgreSQL, with REPLICA IDENTITY FULL), or use at-least-once"
                + " delivery")
            .formatted(Printable.of(collection)));
  }
}
