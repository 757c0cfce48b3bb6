package io.vicinal.protocol.transport;

import io.vicinal.protocol.collection.ReadColumns;
import io.vicinal.protocol.collection.SchemaKey;

/**
 * Defines the header by which a Flight call says that its client knows schema ids, and names one.
 * Only such calls get the ids in responses: Java clients before 0.3.0 refuse unknown keys. Nodes
 * before 0.3.0 ignore the header.
 */
public final class SchemaHeader {
  /**
   * The name of the header. Its value is {@value #CURRENT}, the text of a {@link SchemaKey}, or
   * begins with {@value #NAMES}.
   */
  public static final String NAME = "x-vicinal-schema";

  /** The value for the schema that the collection has when the call begins. */
  public static final String CURRENT = "current";

  /**
   * Before {@link ReadColumns}: as {@value #CURRENT}, unless one of their names is another's by
   * now.
   */
  public static final String NAMES = "names:";

  private SchemaHeader() {}
}
