package io.vicinal.flink.source;

import io.vicinal.api.ScanRequest;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.flink.connection.Ranges;
import java.io.Serializable;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Which rows a source reads. */
sealed interface Reading extends Serializable {
  /**
   * The records of one snapshot.
   *
   * @param snapshot a name, a moment or a sequence number; one is made for the job if null
   * @param filter in SQL; all pass if null
   * @param limit of each split; none if null
   */
  record Scan(@Nullable String snapshot, @Nullable String filter, @Nullable Long limit)
      implements Reading {
    public Scan {
      if (limit != null) {
        Ranges.atLeast("limit", limit, 0L);
      }
    }

    ScanRequest request() {
      ScanRequest passing =
          filter == null ? ScanRequest.ALL : ScanRequest.ALL.where(FilterParser.parse(filter));
      return limit == null ? passing : passing.limit(limit);
    }
  }

  /**
   * The changes of the collection, for ever.
   *
   * @param pollInterval from the end of a range being read to asking for the next
   */
  record Changelog(StartupMode startup, Duration pollInterval) implements Reading {
    public Changelog {
      Ranges.atLeast("pollInterval", pollInterval, Duration.ofMillis(1));
    }
  }
}
