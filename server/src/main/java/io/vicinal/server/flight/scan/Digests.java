package io.vicinal.server.flight.scan;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.Projection;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.search.remote.DigestScan;
import io.vicinal.protocol.DigestJson;
import java.util.ArrayList;
import java.util.List;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.types.pojo.Schema;

/**
 * Checks a request for digests, and names the columns that its {@link DigestScan} reads and
 * returns.
 */
final class Digests implements Reduction {
  private final CollectionSchema schema;
  private final DigestJson wanted;

  Digests(CollectionSchema schema, DigestJson wanted) {
    this.schema = schema;
    this.wanted = wanted;
    for (String name : fields().names()) {
      if (!schema.layout().order().contains(name)) {
        throw new VicinalException(
            ErrorCode.UNKNOWN_FIELD,
            "Cannot compute digests of '%s'; expected one of the columns %s"
                .formatted(Printable.of(name), schema.layout().order()));
      }
    }
  }

  @Override
  public Projection fields() {
    List<String> names = new ArrayList<>(wanted.fields());
    names.addAll(wanted.embedded().keySet());
    names.addAll(wanted.embedded().values());
    schema.versionField().ifPresent(names::add);
    return Projection.of(names.toArray(String[]::new));
  }

  @Override
  public Schema columns() {
    return DigestScan.columns(schema, wanted);
  }

  /** The shards have hashed their records already. */
  @Override
  public BatchSource apply(BatchSource records, BufferAllocator allocator) {
    return records;
  }
}
