package io.vicinal.core.engine.recall;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.SearchEffort;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.manifest.ChecksummedJson;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RecallFileTest {
  private static final RecallGoal GOAL = new RecallGoal(new SearchEffort.RecallTarget(0.9), 10, 0);
  private static final ObservedRecall UNCONFIRMED = new ObservedRecall(8, Optional.empty());

  private final FaultyDirectory disk = FaultyDirectory.create();
  private final RecallFile file = RecallFile.in(disk);

  @Test
  void keepsAWideningWithoutARecallWhereTheFormerReleaseIgnoresIt() {
    ObservedRecall confirmed =
        new ObservedRecall(2, Optional.of(new CheckedRecall(0.93, Instant.EPOCH)));
    Map<Integer, Map<RecallGoal, ObservedRecall>> columns =
        Map.of(1, Map.of(GOAL, UNCONFIRMED), 2, Map.of(GOAL, confirmed));

    file.write(columns);

    assertThat(file.read()).isEqualTo(columns);
    assertThat(ChecksummedJson.read(disk, RecallFile.FILE).path("goals"))
        .singleElement()
        .matches(goal -> goal.has("recall"));
  }

  @Test
  void keepsAWideningOfTheFormerReleaseThroughARewrite() {
    ObjectNode json = ChecksummedJson.create().put("formatVersion", 1);
    json.putArray("goals")
        .addObject()
        .put("column", 1)
        .put("target", 0.9)
        .put("k", 10)
        .put("recall", 0.93)
        .put("widening", 8.0);
    ChecksummedJson.write(disk, RecallFile.FILE, json);

    file.write(file.read());

    assertThat(file.read()).isEqualTo(Map.of(1, Map.of(GOAL, UNCONFIRMED)));
  }
}
