package io.vicinal.spark.connection;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.core.catalog.SchemaJson;
import io.vicinal.core.catalog.SpecJson;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.manifest.ChecksummedJson;
import java.io.Serializable;

/** A specification on its way to executors that have no node to ask for it. */
public record SerialSpec(String json) implements Serializable {
  private static final long serialVersionUID = 1L;

  /** The form in which it travels. */
  public static SerialSpec of(CollectionSpec spec) {
    ObjectNode json = ChecksummedJson.create();
    SpecJson.write(spec, json);
    return new SerialSpec(json.toString());
  }

  /** The same, with the former schemas in which segments may name their columns. */
  public static SerialSpec of(CollectionSpec spec, SchemaHistory schemas) {
    ObjectNode json = ChecksummedJson.create();
    SchemaJson.writeCollection(spec, schemas, json);
    return new SerialSpec(json.toString());
  }

  /** The schemas, which are parsed for each call. */
  public SchemaHistory schemas() {
    return SchemaJson.read(StoredJson.parse(json, "a task").node(), read().schema());
  }

  /** The specification, which is parsed for each call. */
  public CollectionSpec read() {
    return SpecJson.read(StoredJson.parse(json, "a task").node());
  }
}
