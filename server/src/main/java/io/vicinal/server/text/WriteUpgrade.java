package io.vicinal.server.text;

import io.vicinal.api.Chunking;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordPatch;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.filter.FilterBinding;
import io.vicinal.api.internal.rules.ReplaceRules;
import io.vicinal.api.internal.rules.SourceProperties;
import io.vicinal.api.internal.schema.FilterMapping;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.api.internal.schema.SchemaMapping;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.arrow.WriteMapping;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;

/**
 * Maps the changes of a writer from its schema to the current one before they are embedded, so that
 * they fill the fields with a source that the collection has now. All other columns get the values
 * that a shard's own mapping would give them. Immutable.
 */
public final class WriteUpgrade {
  private final SchemaVersion known;
  private final SchemaVersion current;
  private final TextInput input;
  private final WriteMapping mapping;
  private final WriteBatches batches;
  private final Set<String> addedColumns;

  /** From the current schema back to the known one, which finds the current names. */
  private final SchemaMapping names;

  private WriteUpgrade(SchemaVersion known, SchemaVersion current, TextInput sent) {
    this.known = known;
    this.current = current;
    this.names = new SchemaMapping(current, known);
    this.addedColumns = current.columnsAddedSince(known);
    this.input = mapped(sent);
    SchemaVersion target = asRead(current, input);
    this.mapping = new WriteMapping(new SchemaMapping(asRead(known, sent), target));
    this.batches = WriteBatches.of(target.schema());
  }

  /**
   * The upgrade of a writer's changes; empty if they are to be written in the writer's schema.
   *
   * @param sent valid in the writer's schema
   * @throws VicinalException as {@link SchemaHistory#writable} does
   */
  public static Optional<WriteUpgrade> of(SchemaHistory schemas, int schemaId, TextInput sent) {
    SchemaVersion known = schemas.version(schemaId);
    SchemaVersion current = schemas.current();
    boolean isNeeded =
        schemaId < current.id()
            && (SourceProperties.hasAny(known.schema())
                || SourceProperties.hasAny(current.schema()));
    return isNeeded
            && schemas.writable(schemaId).id() == schemaId
            && stillApplies(sent, new SchemaMapping(current, known))
        ? Optional.of(new WriteUpgrade(known, current, sent))
        : Optional.empty();
  }

  /** Whether the collection still has the texts to embed, and still chunks the same column. */
  private static boolean stillApplies(TextInput sent, SchemaMapping names) {
    Function<SchemaVersion, Optional<String>> chunked =
        version -> Chunking.in(version.schema()).map(Chunking::text);
    return sent.embed().values().stream().allMatch(text -> nameOf(text, names).isPresent())
        && (!sent.documents()
            || chunked
                .apply(names.target())
                .flatMap(text -> nameOf(text, names))
                .filter(text -> chunked.apply(names.source()).equals(Optional.of(text)))
                .isPresent());
  }

  private static Optional<String> nameOf(String column, SchemaMapping names) {
    return names.sourceName(List.of(column));
  }

  private static SchemaVersion asRead(SchemaVersion version, TextInput input) {
    return new SchemaVersion(
        version.ref(), input.schema(version.schema()), version.ids(), version.origin());
  }

  private TextInput mapped(TextInput sent) {
    Map<String, String> embed = new HashMap<>();
    sent.embed()
        .forEach((field, text) ->
            nameOf(field, names)
                .ifPresent(name -> embed.put(name, nameOf(text, names).orElseThrow())));
    Map<String, String> models = new HashMap<>();
    sent.models()
        .forEach((field, model) -> nameOf(field, names).ifPresent(name -> models.put(name, model)));
    return new TextInput(sent.documents(), embed, Set.of(), models);
  }

  /** The version in which the mapped changes are written. */
  public int schemaId() {
    return current.id();
  }

  /** What the writer has said of its changes, in the current names. */
  public TextInput input() {
    return input;
  }

  /** Maps valid changes, which are given both as a batch and decoded. */
  public List<Mutation> apply(
      VectorSchemaRoot batch, List<Mutation> sent, BufferAllocator allocator) {
    try (VectorSchemaRoot mapped = mapping.apply(batch, allocator)) {
      List<Mutation> changes = new ArrayList<>(batches.decode(mapped));
      for (int i = 0; i < changes.size(); i++) {
        if (sent.get(i) instanceof Mutation.Replace before) {
          changes.set(i, inheriting((Mutation.Replace) changes.get(i), before));
        }
      }
      return changes;
    }
  }

  /** Maps a patch by filter; empty if all its columns were dropped. */
  public Optional<RecordPatch> apply(RecordPatch patch, BufferAllocator allocator) {
    patch.check(known.schema());
    return Optional.of(mapping.apply(patch, allocator))
        .filter(mapped -> !mapped.equals(RecordPatch.setting(Map.of())));
  }

  /** Maps a filter; empty if it is invalid, or one of its columns was dropped or changed. */
  public Optional<Filter> apply(Filter filter) {
    return FilterBinding.isAccepted(filter, known.schema())
        ? FilterMapping.of(filter, known, current)
        : Optional.empty();
  }

  /** A patch stays one even if the vector field that it inherits was dropped. */
  private Mutation inheriting(Mutation.Replace mapped, Mutation.Replace sent) {
    Set<String> inherited = new HashSet<>(mapped.inherited());
    inherited.addAll(
        ReplaceRules.isPatch(known.schema(), sent.inherited())
            ? addedColumns
            : ReplaceRules.inheritedAmong(addedColumns, current.schema(), inherited));
    return new Mutation.Replace(mapped.id(), mapped.chunks(), mapped.version(), inherited);
  }
}
