package io.vicinal.protocol;

import io.vicinal.protocol.json.Durations;
import io.vicinal.protocol.json.NamedConstant;
import io.vicinal.protocol.json.Required;
import io.vicinal.protocol.transaction.StageAcknowledgement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.Schema;
import org.jspecify.annotations.Nullable;

/**
 * The command of a DoPut that stages: {@code {"stage": "changes", "collection": "books", "keepFor":
 * "PT1H"}}. Each batch is answered with a {@link StageAcknowledgement}.
 *
 * @param stage what the batches are
 * @param collection its name
 * @param keepFor at least so long a part can be committed
 * @param owner of the parts; none if absent
 * @param documents as in a {@link PutCommand}
 * @param embed as in a {@link PutCommand}
 * @param models as in a {@link PutCommand}
 */
public record StageCommand(
    Content stage,
    String collection,
    String keepFor,
    @Nullable String owner,
    @Nullable Boolean documents,
    @Nullable Map<String, String> embed,
    @Nullable Map<String, String> models) {
  /** The column with the name of a segment's file. */
  public static final String FILE = "file";

  /** The column with the next bytes of that file. */
  public static final String CONTENT = "content";

  /** The columns of {@link Content#SEGMENT}. */
  public static final Schema SEGMENT_COLUMNS =
      new Schema(
          List.of(
              Field.nullable(FILE, ArrowType.Utf8.INSTANCE),
              Field.nullable(CONTENT, ArrowType.Binary.INSTANCE)));

  /** What is staged. */
  public enum Content implements NamedConstant {
    /** Batches as those of writes, each of which becomes a part. */
    CHANGES,
    /** The files of one segment, one after the other, and then a batch without rows. */
    SEGMENT
  }

  /** Refuses a request that lacks any of the first three. */
  public StageCommand {
    stage = Required.present(stage, "stage");
    collection = Required.present(collection, "collection");
    keepFor = Required.present(keepFor, "keepFor");
  }

  /** The time that {@code keepFor} says. */
  public Duration duration() {
    return Durations.parse("keepFor", keepFor);
  }
}
