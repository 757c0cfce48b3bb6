package io.vicinal.cluster.collection;

import io.vicinal.core.catalog.CatalogEntry;
import java.util.List;
import java.util.stream.Collectors;

/** Words the remedy of an error that dropped collections cause. */
final class DroppedRemedy {
  private DroppedRemedy() {}

  /** A sentence to append for each of these that is dropped. */
  static String of(List<CatalogEntry> entries) {
    return entries.stream()
        .flatMap(entry -> entry.dropped().stream())
        .map(each ->
            (". '%1$s' is dropped and retained; to give it up, run:"
                    + " vicinal collections dropped delete %1$s --id %2$d --yes")
                .formatted(each.name(), each.id()))
        .collect(Collectors.joining());
  }
}
