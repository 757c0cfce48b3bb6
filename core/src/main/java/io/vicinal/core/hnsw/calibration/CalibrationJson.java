package io.vicinal.core.hnsw.calibration;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.VectorField;
import io.vicinal.core.index.RecallCurves;
import io.vicinal.core.io.StoredJson;

/** Writes and reads a {@link RecallCalibration} as the metadata of a stored index. */
public final class CalibrationJson {
  private static final String RADIUS = "clusterRadius";

  private CalibrationJson() {}

  /** Returns the document that a segment's descriptor stores. */
  public static ObjectNode write(RecallCalibration calibration) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    ArrayNode logarithms = json.putArray("rankLogarithms");
    calibration.profile().logarithms().forEach(logarithms::add);
    new RecallCurves(calibration.recall()).writeTo(json);
    calibration.foreign().curves().writeForeignTo(json);
    json.put(RADIUS, (double) calibration.foreign().radius());
    return json;
  }

  /**
   * Reads the calibration of so many vectors of a field.
   *
   * @throws io.vicinal.core.io.DamagedFileException if the document is none
   */
  public static RecallCalibration read(StoredJson json, VectorField field, int vectors) {
    try {
      return new RecallCalibration(
          vectors,
          RankProfile.of(json.decimals("rankLogarithms")),
          RecallCurves.read(json).recall(),
          new ForeignRecall(
              RecallCurves.readForeign(json),
              json.node().has(RADIUS) ? (float) json.decimal(RADIUS) : 0));
    } catch (IllegalArgumentException e) {
      throw json.damaged(
          "a recall calibration of '" + field.name() + "'", String.valueOf(e.getMessage()));
    }
  }
}
