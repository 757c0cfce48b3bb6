package io.vicinal.protocol.transport;

import io.vicinal.protocol.collection.SchemaKey;

/**
 * Defines the header by which a Flight call says that its client knows schema ids, and names one.
 * Only such calls get the ids in responses: Java clients before 0.3.0 refuse unknown keys. Nodes
 * before 0.3.0 ignore the header.
 */
public final class SchemaHeader {
  /**
   * The name of the header. Its value is {@value #CURRENT}, or the text of a {@link SchemaKey},
   * perhaps after {@value #NAMES}.
   */
  public static final String NAME = "x-vicinal-schema";

  /** The value for the schema that the collection has when the call begins. */
  public static final String CURRENT = "current";

  /**
   * Begins the value for the current schema, if none of the key's names means another column in it.
   */
  public static final String NAMES = "names:";

  private SchemaHeader() {}
}
