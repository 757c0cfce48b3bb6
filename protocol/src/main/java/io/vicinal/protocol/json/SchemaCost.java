package io.vicinal.protocol.json;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.internal.request.RequestMeter;

/** Charges the columns that a request declares: a few bytes each become objects in every shard. */
public final class SchemaCost {
  /** In the catalog, its log entry and the answer. */
  private static final long COLUMN_BYTES = 8 << 10;

  private static final long COLUMN_BYTES_OF_SHARD = 1 << 10;

  private SchemaCost() {}

  /** Charges an attribute, and the fields of its structs, before its type is parsed. */
  static void chargeType(String text) {
    RequestMeter.current().take(COLUMN_BYTES * (1 + text.chars().filter(c -> c == ',').count()));
  }

  /** A number of shards that is out of range is left to the error that names it. */
  public static void chargeShards(int vectorFields, int attributes, int shards) {
    int copies = shards > CollectionSpec.MAX_SHARDS ? 1 : Math.max(1, shards);
    RequestMeter.current()
        .take(
            vectorFields * COLUMN_BYTES
                + copies * COLUMN_BYTES_OF_SHARD * (vectorFields + attributes));
  }
}
