package io.vicinal.flink.source;

import io.vicinal.api.Projection;
import io.vicinal.api.Snapshot;
import io.vicinal.flink.connection.Patience;
import io.vicinal.flink.connection.Ranges;
import io.vicinal.flink.connection.Target;
import java.io.Serializable;
import java.time.Duration;
import java.util.List;

/**
 * What a source was built with.
 *
 * @param fields with their names, the {@link #projection}, which is not serializable
 * @param retention how long a snapshot that the source makes stays unless it is released
 */
record SourceOptions(
    Target target,
    Patience patience,
    Reading reading,
    Projection.Kind fields,
    List<String> names,
    Duration retention)
    implements Serializable {
  SourceOptions {
    names = List.copyOf(names);
    Ranges.within(
        "positionRetention", retention, Duration.ofSeconds(1), Snapshot.MAX_POSITION_KEEP);
  }

  Projection projection() {
    return new Projection(fields, names);
  }

  boolean isChangelog() {
    return reading instanceof Reading.Changelog;
  }
}
