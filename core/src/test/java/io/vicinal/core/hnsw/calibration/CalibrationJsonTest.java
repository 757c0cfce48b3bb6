package io.vicinal.core.hnsw.calibration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.Metric;
import io.vicinal.api.VectorField;
import io.vicinal.core.index.RecallCurve;
import io.vicinal.core.index.RecallCurves;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.StoredJson;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CalibrationJsonTest {
  private static final RecallCalibration TRIALS =
      new RecallCalibration(
          3000,
          RankProfile.of(Collections.nCopies(18, 0.25)),
          List.of(
              new RecallCurve(1, List.of(new RecallCurve.Point(1, 512, 0.5, 0.02))),
              new RecallCurve(
                  10,
                  List.of(
                      new RecallCurve.Point(10, 512, 0.75, 0.01),
                      new RecallCurve.Point(15, 512, 1, 0)))),
          new ForeignRecall(
              new RecallCurves(
                  List.of(new RecallCurve(10, List.of(new RecallCurve.Point(10, 128, 0.5, 0.04))))),
              0.3f));

  private static final VectorField FIELD = VectorField.of("v", 2, Metric.EUCLIDEAN);

  @Test
  void readsWhatItWrites() {
    ObjectNode json = CalibrationJson.write(TRIALS);
    assertThat(CalibrationJson.read(StoredJson.of(json, "segment.json"), FIELD, 3000))
        .isEqualTo(TRIALS);
  }

  @Test
  void aCalibrationOfAnEarlierReleaseHasNoForeignQueries() {
    ObjectNode json = CalibrationJson.write(TRIALS).without(List.of("foreign", "clusterRadius"));
    assertThat(CalibrationJson.read(StoredJson.of(json, "segment.json"), FIELD, 3000))
        .isEqualTo(
            new RecallCalibration(3000, TRIALS.profile(), TRIALS.recall(), ForeignRecall.NONE));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[1], 'recall': []",
        "[], 'recall': [{'k': 0, 'points': []}]",
        "[], 'recall': [{'k': 2, 'points': []}, {'k': 2, 'points': []}]",
        "[], 'recall': [{'k': 1, 'points': [{'ef': 1, 'trials': 9, 'recall': 2, 'error': 0}]}]",
        "[], 'recall': [{'k': 1, 'points': [{'ef': 1, 'trials': 0, 'recall': 1, 'error': 0}]}]",
        "[], 'recall': [{'k': 1, 'points': [{'ef': 1, 'trials': 1, 'recall': 1, 'error': 1e999}]}]",
        "[], 'recall': [{'k': 1, 'points': [{'ef': 1, 'recall': 1, 'error': 0}]}]",
        "[], 'recall': [], 'foreign': {'recall': 7}",
        "[], 'recall': [], 'clusterRadius': -1",
        "[], 'recall': [], 'clusterRadius': 1e300",
        "[], 'recall': 7"
      })
  void whatNoTrialsFindIsDamage(String rest) {
    String text = "{'rankLogarithms': " + rest + "}";
    StoredJson json = StoredJson.parse(text.replace('\'', '"'), "segment.json");
    assertThatThrownBy(() -> CalibrationJson.read(json, FIELD, 3000))
        .isInstanceOf(DamagedFileException.class)
        .hasMessageContaining("segment.json");
  }
}
