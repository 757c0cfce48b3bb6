package io.vicinal.spark.write.row;

import io.vicinal.spark.connection.TableOption;
import java.io.Serializable;
import java.util.List;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/** What becomes of a row that its collection cannot hold. */
public sealed interface OnError extends Serializable {
  /**
   * What the options of a write ask for.
   *
   * @throws io.vicinal.api.VicinalException if they name no such thing, or no path for it
   */
  static OnError of(CaseInsensitiveStringMap options) {
    return switch (TableOption.ON_ERROR.choose(options, List.of("fail", "skip", "deadletter"))) {
      case "fail" -> new Fail();
      case "skip" -> new Skip();
      default -> new Keep(TableOption.DEAD_LETTER_PATH.require(options, "hdfs:///refused/glosses"));
    };
  }

  /** It fails its task. */
  record Fail() implements OnError {}

  /** It is counted and left out. */
  record Skip() implements OnError {}

  /**
   * It is counted, left out, and kept as a dead letter.
   *
   * @param path a folder on a file system of Hadoop
   */
  record Keep(String path) implements OnError {}
}
