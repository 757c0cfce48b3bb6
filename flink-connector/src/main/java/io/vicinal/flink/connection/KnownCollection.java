package io.vicinal.flink.connection;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.OptionalInt;
import java.util.UUID;

/**
 * Records in a writer's state which collection had a name, and in which schema it was written.
 *
 * @param schemaId none if the writer is to take the current one
 * @param tag names the columns that the job wrote; the schema is kept only while it stays the same
 */
public record KnownCollection(String name, UUID uuid, OptionalInt schemaId, String tag) {
  private static final int NO_SCHEMA = -1;

  /** Version 1: {@code name:utf uuid:utf schemaId:int tag:utf}; the id is -1 if there is none. */
  public static final StateSerializer<KnownCollection> FORMAT =
      new StateSerializer<>(1, KnownCollection::write, KnownCollection::read);

  /** A tag of fixed length for a description of columns. */
  public static String tagOf(String columns) {
    return UUID.nameUUIDFromBytes(columns.getBytes(StandardCharsets.UTF_8)).toString();
  }

  /** This entry for a job with that tag: without its schema, if the tag is another. */
  public KnownCollection withTag(String other) {
    return other.equals(tag) ? this : new KnownCollection(name, uuid, OptionalInt.empty(), other);
  }

  private void write(DataOutput out) throws IOException {
    out.writeUTF(name);
    out.writeUTF(uuid.toString());
    out.writeInt(schemaId.orElse(NO_SCHEMA));
    out.writeUTF(tag);
  }

  private static KnownCollection read(DataInput in) throws IOException {
    String name = in.readUTF();
    UUID uuid = UUID.fromString(in.readUTF());
    int id = in.readInt();
    OptionalInt schemaId = id == NO_SCHEMA ? OptionalInt.empty() : OptionalInt.of(id);
    return new KnownCollection(name, uuid, schemaId, in.readUTF());
  }
}
