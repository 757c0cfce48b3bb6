package io.vicinal.testkit;

/**
 * What every {@link io.vicinal.api.VectorDatabase} promises, sentence by sentence of the
 * documentation, as tests. A subclass says how to open an empty one:
 *
 * <pre>{@code
 * class EmbeddedDatabaseContractTest extends VectorDatabaseContract {
 *   @Override
 *   protected VectorDatabase open(Path directory) {
 *     return EmbeddedDatabase.open(directory, DatabaseOptions.DEFAULT);
 *   }
 * }
 * }</pre>
 *
 * <p>The tests are in interfaces by theme, whose default methods a subclass inherits with this
 * class. Random ones print their {@link Seed} when they fail.
 */
public abstract class VectorDatabaseContract extends DatabaseReadContract
    implements CollectionContract,
        AttributeContract,
        SchemaContract,
        EmbeddingModelContract,
        TableContract,
        WriteContract,
        PatchContract,
        MergeContract,
        TombstoneContract,
        DocumentContract,
        CommitContract,
        ConditionContract,
        ExamplesContract,
        FilterContract,
        ExtremesContract,
        RefusalContract,
        ConcurrencyContract,
        ModelContract {
  /** For subclasses. */
  protected VectorDatabaseContract() {}
}
