package io.vicinal.protocol.transport;

import io.vicinal.protocol.collection.ReadColumns;
import io.vicinal.protocol.collection.SchemaKey;

/**
 * Defines the header by which a Flight call names the schema that it reads or writes in. Nodes of
 * release 0.3.0 tell schema ids only to calls that have the header, and earlier nodes ignore it.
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
