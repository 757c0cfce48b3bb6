package io.vicinal.api.internal.rules;

import io.vicinal.api.Expiry;

/** Knows the properties of a table that connectors pass on, because the database acts on them. */
public final class TableSettings {
  private TableSettings() {}

  /**
   * Whether a property may set a text index, the chunking, the expiry, a placeholder or sharing.
   */
  public static boolean isSetting(String property) {
    return TextProperties.isSetting(property)
        || ChunkingProperties.isSetting(property)
        || Expiry.isSetting(property)
        || property.equals(PlaceholderProperty.NAME)
        || property.equals(SharingRules.PROPERTY);
  }
}
