package io.vicinal.api;

import io.vicinal.api.internal.rules.MergeRules;
import io.vicinal.api.internal.rules.ReplaceRules;
import io.vicinal.api.internal.rules.TombstoneRules;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/** One change to a collection. */
public sealed interface Mutation {
  /** The key that changes. */
  RecordId id();

  /**
   * What must be true of the present record. If it is not, the whole write that this change is a
   * part of has no effect.
   */
  Condition condition();

  /**
   * Refuses a change that does not fit a schema.
   *
   * @throws VicinalException as {@link CollectionSchema#check} does
   */
  default void check(CollectionSchema schema) {
    schema.checkId(id());
    condition().check(schema);
  }

  /**
   * Inserts the record, or replaces the whole record of that id. Where records have a {@linkplain
   * CollectionSchema#versionField version}, one with a lower version than the present has no
   * effect.
   */
  record Upsert(VectorRecord record, Condition condition) implements Mutation {
    /** An insert or a replacement without a condition. */
    public Upsert(VectorRecord record) {
      this(record, Condition.NONE);
    }

    @Override
    public RecordId id() {
      return record.id();
    }

    @Override
    public void check(CollectionSchema schema) {
      schema.check(record);
      condition.check(schema);
    }
  }

  /** Changes some fields of a record, and leaves the others as they are. */
  sealed interface Partial extends Mutation {
    /** The id, and the fields that get another vector or value. */
    VectorRecord changes();

    /** The names of nullable fields that the record loses. */
    Set<String> removed();

    /** A change of the same kind and condition, of other fields. */
    default Partial with(VectorRecord changes, Set<String> removed) {
      return this instanceof Merge
          ? new Merge(changes, removed, condition())
          : new Patch(changes, removed, condition());
    }

    /** The names of all fields that change. */
    default Set<String> fields() {
      Set<String> fields = new HashSet<>(removed());
      fields.addAll(changes().vectors().keySet());
      fields.addAll(changes().sparseVectors().keySet());
      fields.addAll(changes().attributes().keySet());
      return fields;
    }
  }

  /**
   * Changes some fields of the record of that id and leaves the others as they are; no error if
   * there is none. Versions count as for {@link Upsert}.
   *
   * @param changes the id, and the fields that get another vector or value
   * @param removed names of nullable fields that the record loses
   */
  record Patch(VectorRecord changes, Set<String> removed, Condition condition)
      implements Mutation, Partial {
    /** Copies the set. */
    public Patch {
      removed = Set.copyOf(removed);
    }

    /** A patch that removes nothing and has no condition. */
    public Patch(VectorRecord changes) {
      this(changes, Set.of(), Condition.NONE);
    }

    @Override
    public RecordId id() {
      return changes.id();
    }

    @Override
    public void check(CollectionSchema schema) {
      RecordRules.checkPatch(schema, changes, removed);
      condition.check(schema);
    }
  }

  /**
   * Patches the record of that id, or inserts one whose other fields are null. So it must have
   * every column that is not nullable, whether or not the record exists. A collection with a
   * {@linkplain CollectionSchema#hasMutablePartitionKey mutable partition key} refuses it.
   *
   * @param changes the id, and the fields that get another vector or value
   * @param removed names of nullable fields that the record loses
   */
  record Merge(VectorRecord changes, Set<String> removed, Condition condition) implements Partial {
    /** Copies the set. */
    public Merge {
      removed = Set.copyOf(removed);
    }

    /** A merge that removes nothing and has no condition. */
    public Merge(VectorRecord changes) {
      this(changes, Set.of(), Condition.NONE);
    }

    @Override
    public RecordId id() {
      return changes.id();
    }

    @Override
    public void check(CollectionSchema schema) {
      RecordRules.checkPatch(schema, changes, removed);
      MergeRules.check(schema, id(), fields());
      condition.check(schema);
    }
  }

  /**
   * Removes the record of that id; no error if there is none.
   *
   * @param version if there is one, a record with a higher version stays. Otherwise the delete is
   *     remembered for the {@link CollectionSchema#tombstoneRetention}, and writes of this version,
   *     a lower one or none do not bring the record back. Of timestamps in microseconds since 1970
   */
  record Delete(RecordId id, Condition condition, OptionalLong version) implements Mutation {
    /** A removal without a version. */
    public Delete(RecordId id, Condition condition) {
      this(id, condition, OptionalLong.empty());
    }

    /** A removal without a condition or a version. */
    public Delete(RecordId id) {
      this(id, Condition.NONE);
    }

    /** A removal with a version. */
    public static Delete at(RecordId id, long version) {
      return new Delete(id, Condition.NONE, OptionalLong.of(version));
    }

    /** As {@link #at(RecordId, long)}, where versions are timestamps. */
    public static Delete at(RecordId id, Instant version) {
      return at(id, Timestamps.micros(version));
    }

    @Override
    public void check(CollectionSchema schema) {
      Mutation.super.check(schema);
      version.ifPresent(number -> TombstoneRules.check(schema, id, number));
    }
  }

  /**
   * Replaces all chunks of a document in one step; no reader sees chunks of two versions. The
   * collection needs a {@link DocumentKey}. Where records have a {@linkplain
   * CollectionSchema#versionField version}, it has no effect if a present chunk has a higher one.
   *
   * @param id of any chunk of the document, which need not exist; it becomes that of chunk 0
   * @param chunks with any numbers, each once, and all of one version. None removes the document
   * @param version of a removal, as that of a {@link Delete}; chunks bring their own
   * @param inherited the columns that keep the values which the document has when the change is
   *     applied. If the document is absent by then, they are null, and it stays absent if one of
   *     them is required. The number of a chunk among them leaves out the chunks that are absent,
   *     but for the first. With that number and a vector field, the change is a patch: each present
   *     chunk stays, and gets the other columns
   */
  record Replace(
      RecordId id, List<VectorRecord> chunks, OptionalLong version, Set<String> inherited)
      implements Mutation {
    /** Copies the list and the set. */
    public Replace {
      id = DocumentKey.first(id);
      chunks = List.copyOf(chunks);
      inherited = Set.copyOf(inherited);
    }

    /** A replacement that inherits nothing. */
    public Replace(RecordId id, List<VectorRecord> chunks, OptionalLong version) {
      this(id, chunks, version, Set.of());
    }

    /** The same with other chunks. */
    public Replace with(List<VectorRecord> others) {
      return new Replace(id, others, version, inherited);
    }

    /** The replacement of a document by one or more chunks. */
    public static Replace by(List<VectorRecord> chunks) {
      if (chunks.isEmpty()) {
        throw new VicinalException(
            ErrorCode.INVALID_RECORD,
            "Cannot tell the document of no chunks; expected one or more, or Replace.remove");
      }
      return new Replace(chunks.get(0).id(), chunks, OptionalLong.empty());
    }

    /** The removal of the document that has, or would have, a chunk of that id. */
    public static Replace remove(RecordId chunk) {
      return new Replace(chunk, List.of(), OptionalLong.empty());
    }

    @Override
    public Condition condition() {
      return Condition.NONE;
    }

    @Override
    public void check(CollectionSchema schema) {
      ReplaceRules.check(schema, this);
    }
  }
}
