package io.vicinal.flink;

import io.vicinal.flink.connection.CollectionWatch;
import io.vicinal.flink.connection.KnownCollection;
import io.vicinal.flink.connection.Target;
import java.io.Serializable;
import java.util.Collection;

/**
 * Says how a sink relates its state to the collection that it finds.
 *
 * @param schemaTag see {@link VicinalSinkBuilder#setSchemaTag}
 */
record Resumption(OnReplacedCollection onReplaced, String schemaTag) implements Serializable {
  CollectionWatch watch(Target target, Collection<KnownCollection> state) {
    CollectionWatch.Reaction reaction = CollectionWatch.Reaction.valueOf(onReplaced.name());
    return new CollectionWatch(target, state, reaction, KnownCollection.tagOf(schemaTag));
  }
}
