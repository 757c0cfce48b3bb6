package io.vicinal.flink.source;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Projection;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.filter.FilterText;
import io.vicinal.flink.connection.Patience;
import io.vicinal.flink.connection.Target;
import java.time.Duration;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.jspecify.annotations.Nullable;

/**
 * Builds a {@link VicinalSource}. The address, the collection and the converter have no default.
 * Not thread safe.
 *
 * @param <OUT> the elements of the stream
 */
public final class VicinalSourceBuilder<OUT> {
  /** Unless {@link #setPollInterval} is called: five seconds. */
  public static final Duration DEFAULT_POLL_INTERVAL = Duration.ofSeconds(5);

  /** Unless {@link #setPositionRetention} is called: a week. */
  public static final Duration DEFAULT_POSITION_RETENTION = Duration.ofDays(7);

  private @Nullable String uri;
  private @Nullable String apiKey;
  private @Nullable String collection;
  private @Nullable RecordConverter<OUT> converter;
  private @Nullable TypeInformation<OUT> type;
  private Projection fields = Projection.ALL;
  private @Nullable String snapshot;
  private @Nullable String filter;
  private @Nullable Long limit;
  private @Nullable StartupMode startup;
  private Duration pollInterval = DEFAULT_POLL_INTERVAL;
  private Duration retention = DEFAULT_POSITION_RETENTION;
  private Duration retryTimeout = Patience.DEFAULT.retryTimeout();
  private Duration requestTimeout = Patience.DEFAULT.requestTimeout();

  VicinalSourceBuilder() {}

  /** The node's address, {@code grpc://host:port}. */
  public VicinalSourceBuilder<OUT> setUri(String value) {
    uri = value;
    return this;
  }

  /**
   * A key that is sent with every request; none unless set. It needs the role {@code write}, to
   * make snapshots, unless {@link #setSnapshot} is called.
   */
  public VicinalSourceBuilder<OUT> setApiKey(String value) {
    apiKey = value;
    return this;
  }

  /** The name of the collection. */
  public VicinalSourceBuilder<OUT> setCollection(String value) {
    collection = value;
    return this;
  }

  /** What becomes of records, and the type of that. */
  public VicinalSourceBuilder<OUT> setConverter(
      RecordConverter<OUT> value, TypeInformation<OUT> elements) {
    converter = value;
    type = elements;
    return this;
  }

  /** Which fields are read beside the id; all unless set. */
  public VicinalSourceBuilder<OUT> setFields(Projection value) {
    fields = value;
    return this;
  }

  /**
   * The snapshot that is read: its name, a moment as ISO 8601 writes it, or a sequence number, as
   * {@link io.vicinal.api.SnapshotAddress} has them. Unless set, one is made when the job starts.
   */
  public VicinalSourceBuilder<OUT> setSnapshot(String value) {
    snapshot = value;
    return this;
  }

  /** Which records of a snapshot are read; all unless set. */
  public VicinalSourceBuilder<OUT> setFilter(Filter value) {
    filter = FilterText.toSql(value);
    return this;
  }

  /**
   * How many records of a snapshot are enough, 0 or more. The stream may have more: the limit holds
   * for each shard, and anew after a failure.
   */
  public VicinalSourceBuilder<OUT> setLimit(long value) {
    limit = value;
    return this;
  }

  /** Reads the changes of the collection, without an end, in place of a snapshot. */
  public VicinalSourceBuilder<OUT> setChangelog(StartupMode value) {
    startup = value;
    return this;
  }

  /** How long a changelog waits, when it has read all, before it asks for more; above 0. */
  public VicinalSourceBuilder<OUT> setPollInterval(Duration value) {
    pollInterval = value;
    return this;
  }

  /**
   * How long a snapshot that the source makes stays at most, from a second to 30 days. A job can be
   * stopped, or behind, for nine tenths of that.
   */
  public VicinalSourceBuilder<OUT> setPositionRetention(Duration value) {
    retention = value;
    return this;
  }

  /** How long to try again while the node does not answer; five minutes unless set. */
  public VicinalSourceBuilder<OUT> setRetryTimeout(Duration value) {
    retryTimeout = value;
    return this;
  }

  /** After how much silence of the node the connection counts as broken; 30 seconds unless set. */
  public VicinalSourceBuilder<OUT> setRequestTimeout(Duration value) {
    requestTimeout = value;
    return this;
  }

  /**
   * The source.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if something is missing, outside
   *     its range, or not for a changelog
   */
  public VicinalSource<OUT> build() {
    SourceOptions options =
        new SourceOptions(
            Target.of(required(uri, "setUri"), apiKey, required(collection, "setCollection"), null),
            new Patience(retryTimeout, requestTimeout),
            reading(),
            fields.kind(),
            fields.names(),
            retention);
    return new VicinalSource<>(
        options, required(converter, "setConverter"), required(type, "setConverter"));
  }

  private Reading reading() {
    if (startup == null) {
      return new Reading.Scan(snapshot, filter, limit);
    }
    if (snapshot != null || filter != null || limit != null) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "a changelog with a snapshot, a filter or a limit; expected none: it has all changes");
    }
    return new Reading.Changelog(startup, pollInterval);
  }

  private static <V> V required(@Nullable V value, String setter) {
    if (value == null) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT, "a VicinalSource without " + setter + "; it has no default");
    }
    return value;
  }
}
