package io.vicinal.flink.search;

import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.flink.columns.RowReader;
import io.vicinal.flink.connection.Target;
import java.io.Serializable;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The side of a join that is a collection.
 *
 * @param rows what its records become
 * @param filter what they have to pass, in the filter language; all do if null
 */
public record JoinedTable(Target target, RowReader rows, @Nullable String filter)
    implements Serializable {
  /** This table as it is in a snapshot of its collection. */
  public JoinedTable at(String snapshot) {
    String collection =
        SnapshotAddress.parse(target.collection())
            .map(SnapshotAddress::collection)
            .orElse(target.collection());
    String address = new SnapshotAddress(collection, snapshot).toString();
    return new JoinedTable(new Target(target.uri(), target.apiKey(), address, null), rows, filter);
  }

  Optional<Filter> parsedFilter() {
    return Optional.ofNullable(filter).map(FilterParser::parse);
  }
}
