package io.vicinal.kafka.schema;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Staging;
import io.vicinal.api.VicinalException;
import io.vicinal.client.RemoteCollection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Caches the earlier schemas of a collection, and finds the former names of its columns. */
public final class PastSchemas {
  private static final Logger LOG = LoggerFactory.getLogger(PastSchemas.class);

  /** By id; the last is the current one. */
  private final List<KnownSchema> all = new ArrayList<>();

  /** Those that are the last to have some name and can be written, newest first. */
  private final List<KnownSchema> withFormerNames = new ArrayList<>();

  private final Set<String> dropped = new HashSet<>();

  /** Asks the node for the schemas up to a handle's. It can be repeated after a failure. */
  public void follow(RemoteCollection current) {
    KnownSchema latest = KnownSchema.of(current);
    if (all.size() > latest.id() + 1
        || (!all.isEmpty() && !all.get(0).uuid().equals(latest.uuid()))) {
      all.clear();
      withFormerNames.clear();
      dropped.clear();
    }
    while (all.size() <= latest.id()) {
      KnownSchema next =
          all.size() == latest.id() ? latest : KnownSchema.of(current.atSchema(all.size()));
      if (!all.isEmpty()) {
        compare(all.get(all.size() - 1), next.columns(), current);
      }
      all.add(next);
    }
  }

  private void compare(KnownSchema earlier, CollectionSchema next, RemoteCollection current) {
    CollectionSchema before = earlier.columns();
    if (!EmbeddingSource.allIn(before).equals(EmbeddingSource.allIn(next))) {
      withFormerNames.removeIf(each -> !isWritable(each.in(current)));
    }
    if (!ForeignFields.paths(next).keySet().containsAll(ForeignFields.paths(before).keySet())) {
      if (isWritable(earlier.in(current))) {
        withFormerNames.add(0, earlier);
      }
      List<Attribute> gone = new ArrayList<>(before.attributes());
      gone.removeIf(attribute -> next.layout().order().contains(attribute.name()));
      List<Attribute> left = new ArrayList<>(before.attributes());
      left.removeAll(gone);
      if (left.equals(next.attributes())
          && before.key().equals(next.key())
          && earlier.in(current).nameReusedIn(current).isEmpty()) {
        gone.forEach(attribute -> dropped.add(attribute.name()));
      }
    }
    next.layout().order().forEach(dropped::remove);
  }

  /** A schema from before a restore or a new source is not, which only a write tells. */
  private static boolean isWritable(RemoteCollection earlier) {
    try {
      Staging staging = earlier.staging();
      staging.discard(List.of(staging.stage(List.of(), Duration.ofMinutes(1))));
      return true;
    } catch (VicinalException e) {
      if (e.code() != ErrorCode.INVALID_ARGUMENT) {
        throw e;
      }
      LOG.info(
          "messages cannot use the names of schema {}: {}", earlier.schemaId(), e.getMessage());
      return false;
    }
  }

  /** Returns the columns of each cached schema. */
  public List<CollectionSchema> columns() {
    return all.stream().map(KnownSchema::columns).toList();
  }

  /** Returns the writable schemas with names that the collection no longer uses. */
  public List<KnownSchema> withFormerNames() {
    return List.copyOf(withFormerNames);
  }

  /** The attributes that an alteration removed, which left all the others as they were. */
  public Set<String> dropped() {
    return Set.copyOf(dropped);
  }

  /** The same attributes, each with its last type. */
  public List<Attribute> droppedAttributes() {
    Map<String, Attribute> last = new TreeMap<>();
    columns().stream()
        .flatMap(schema -> schema.attributes().stream())
        .filter(attribute -> dropped.contains(attribute.name()))
        .forEach(each -> last.put(each.name(), new Attribute(each.name(), each.type())));
    return List.copyOf(last.values());
  }
}
