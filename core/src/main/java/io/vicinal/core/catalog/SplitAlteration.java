package io.vicinal.core.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.api.internal.schema.SchemaVersion;
import java.util.List;
import java.util.Optional;

/**
 * Says what a split does to the schema of its collection. A split takes an alteration back, and it
 * alters schemas while the cluster has nodes that know only one schema a collection. Where a list
 * of attributes says all of it, it is stored as that list, which nodes from before {@link
 * SpecJson#WITH_TABLES} read.
 *
 * @param added the attributes that the collection gets, if nothing else changes
 * @param whole otherwise the specification with the new schema
 */
public record SplitAlteration(List<Attribute> added, Optional<CollectionSpec> whole) {
  /** Of a split that leaves the schema alone. */
  public static final SplitAlteration NONE = new SplitAlteration(List.of(), Optional.empty());

  private static final String WHOLE = "collection";

  /** Copies the list. */
  public SplitAlteration {
    added = List.copyOf(added);
  }

  /**
   * The change that gives a collection a schema.
   *
   * @throws VicinalException as {@link CollectionSchema#checkContinues} does
   */
  public static SplitAlteration between(CollectionSpec present, CollectionSchema next) {
    next.checkContinues(present.schema());
    List<Attribute> all = next.attributes();
    List<Attribute> added = all.subList(present.schema().attributes().size(), all.size());
    return added.stream().allMatch(SpecJson::isPlain)
            && present.schema().withAttributes(added).isIdenticalTo(next)
        ? new SplitAlteration(added, Optional.empty())
        : new SplitAlteration(List.of(), Optional.of(present.withSchema(next)));
  }

  /**
   * The change that takes an alteration back. The division of the shards refuses it if a segment
   * has a column that would go.
   *
   * @throws VicinalException {@link ErrorCode#CONDITION_FAILED} if the collection has neither
   *     schema
   */
  public static SplitAlteration reverting(
      CollectionSpec present, CollectionSchema altered, CollectionSchema before) {
    altered.checkContinues(before);
    if (present.schema().isIdenticalTo(before)) {
      return NONE;
    }
    if (!present.schema().isIdenticalTo(altered)) {
      throw new VicinalException(
          ErrorCode.CONDITION_FAILED,
          "collection '"
              + present.name()
              + "' has been altered again; expected no later alteration");
    }
    return new SplitAlteration(List.of(), Optional.of(present.withSchema(before)));
  }

  /** The schemas afterwards. A collection that has only one keeps it so, as older nodes do. */
  public SchemaHistory applyTo(SchemaHistory present) {
    SchemaVersion current = present.current();
    CollectionSchema next =
        whole.map(CollectionSpec::schema).orElseGet(() -> current.schema().withAttributes(added));
    if (!present.hasEvolved()) {
      return SchemaHistory.of(next);
    }
    return present.with(whole.isPresent() ? current.revertedTo(next) : current.continuedAs(next));
  }

  /** Adds it to a JSON object; {@link #NONE} adds nothing. */
  public void write(ObjectNode json) {
    if (!added.isEmpty()) {
      SpecJson.writeAttributes(added, json);
    }
    whole.ifPresent(spec -> SpecJson.write(spec, json.putObject(WHOLE)));
  }

  /**
   * The inverse of {@link #write}.
   *
   * @throws IllegalArgumentException when a name in the JSON is not one of ours
   */
  public static SplitAlteration read(JsonNode json) {
    return new SplitAlteration(
        SpecJson.readAttributes(json), Optional.ofNullable(json.get(WHOLE)).map(SpecJson::read));
  }
}
