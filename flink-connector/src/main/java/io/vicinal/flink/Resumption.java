package io.vicinal.flink;

import io.vicinal.flink.connection.CollectionWatch;
import io.vicinal.flink.connection.InitialSchema;
import io.vicinal.flink.connection.KnownCollection;
import io.vicinal.flink.connection.RenameWatch;
import io.vicinal.flink.connection.Target;
import io.vicinal.protocol.collection.SchemaKey;
import java.io.Serializable;
import java.util.Collection;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Says how a sink relates its state to the collection that it finds.
 *
 * @param schemaTag see {@link VicinalSinkBuilder#setSchemaTag}
 * @param schemaKey the text of the {@link SchemaKey} of {@link VicinalSinkBuilder#setSchema}
 */
record Resumption(OnReplacedCollection onReplaced, String schemaTag, @Nullable String schemaKey)
    implements Serializable {
  CollectionWatch watch(
      Target target,
      Collection<KnownCollection> state,
      boolean restarted,
      Optional<RenameWatch> renames) {
    CollectionWatch.Reaction reaction = CollectionWatch.Reaction.valueOf(onReplaced.name());
    // In messages, a name always means the column that has it now.
    InitialSchema initial =
        new InitialSchema(
            Optional.ofNullable(schemaKey).map(SchemaKey::parse), restarted && renames.isEmpty());
    return new CollectionWatch(
        target, state, reaction, KnownCollection.tagOf(schemaTag), initial, renames);
  }
}
