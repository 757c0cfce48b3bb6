package io.vicinal.server.federation;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.protocol.json.TypeNames;
import java.util.Set;
import java.util.TreeSet;

/** What a collection must be to take part in a federation. */
final class MemberCheck {
  private MemberCheck() {}

  /**
   * Refuses a federation, which rules out loops, and other fields than those expected. Their order,
   * and how they are indexed, may differ.
   */
  static void require(VectorCollection member, CollectionSchema expected) {
    if (!member.members().isEmpty()) {
      throw new UnfitMemberException(
          "it is a federation, which could form a loop; expected a collection with records");
    }
    Set<String> surplus = fields(member.schema());
    Set<String> lacking = fields(expected);
    if (!surplus.equals(lacking)) {
      lacking.removeAll(surplus);
      surplus.removeAll(fields(expected));
      throw new UnfitMemberException(
          "its schema differs: it has " + surplus + "; expected " + lacking);
    }
  }

  private static Set<String> fields(CollectionSchema schema) {
    Set<String> fields = new TreeSet<>();
    // The same columns in another order give the same ids to other records.
    fields.add(schema.key().toProperty() + ":" + TypeNames.ofConstant(schema.idType()));
    for (VectorField field : schema.vectorFields()) {
      fields.add(
          field.name()
              + ":"
              + field.dimension()
              + ":"
              + TypeNames.ofConstant(field.metric())
              + (field.nullable() ? ":nullable" : ""));
    }
    schema.sparseFields().forEach(field -> fields.add(field.name() + ":sparse"));
    schema
        .attributes()
        .forEach(each ->
            fields.add(
                each.name()
                    + ":"
                    + TypeNames.of(each.type())
                    + (each.nullable() ? "" : ":not null")));
    return fields;
  }
}
