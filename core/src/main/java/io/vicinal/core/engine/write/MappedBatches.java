package io.vicinal.core.engine.write;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.engine.KnownSchemas;
import io.vicinal.core.transaction.Conflict;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;

/** Brings batches from earlier schemas to one version, and holds the results. For one thread. */
public final class MappedBatches implements AutoCloseable {
  private final KnownSchemas schemas;
  private final SchemaVersion target;
  private final BufferAllocator allocator;
  private final List<VectorSchemaRoot> made = new ArrayList<>();

  /** Maps batches to a version that is none earlier than theirs. */
  public MappedBatches(KnownSchemas schemas, SchemaVersion target, BufferAllocator allocator) {
    this.schemas = schemas;
    this.target = target;
    this.allocator = allocator;
  }

  /** The same changes, valid until {@link #close}. None has an effect if there is a conflict. */
  public EntryBatch map(EntryBatch batch) {
    if (batch.schemaId() == target.id()) {
      return batch;
    }
    VectorSchemaRoot changes =
        schemas.mapping(batch.schemaId(), target.id()).apply(batch.changes(), allocator);
    made.add(changes);
    return new EntryBatch(
        changes,
        batch.transaction(),
        batch.guard().map(guard -> mapped(guard, batch).orElse(WriteGuard.NEVER)),
        target.id(),
        batch.time(),
        batch.rules(),
        batch.attempt());
  }

  /** The columns of the target that were added after the schema of a batch. */
  Set<String> laterColumns(EntryBatch batch) {
    if (batch.schemaId() == target.id()) {
      return Set.of();
    }
    return target.columnsAddedSince(schemas.version(batch.schemaId()));
  }

  /** Why the guard of a batch cannot be tested any more, if it cannot. */
  Optional<Conflict> conflict(EntryBatch batch) {
    return batch
        .guard()
        .filter(guard -> batch.schemaId() != target.id() && mapped(guard, batch).isEmpty())
        .map(guard ->
            new Conflict(
                ErrorCode.CONDITION_FAILED,
                ("Cannot write by a filter of schema %d: schema %d has dropped or changed"
                        + " one of its columns; ask the database for the collection again")
                    .formatted(batch.schemaId(), target.id())));
  }

  private Optional<WriteGuard> mapped(WriteGuard guard, EntryBatch batch) {
    return guard.mapped(schemas.version(batch.schemaId()), target);
  }

  @Override
  public void close() {
    made.forEach(VectorSchemaRoot::close);
  }
}
