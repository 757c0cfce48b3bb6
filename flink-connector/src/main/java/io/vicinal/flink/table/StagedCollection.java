package io.vicinal.flink.table;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.VicinalException;
import io.vicinal.client.ConnectionOptions;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.flink.connection.ShortConnection;
import io.vicinal.flink.connection.Target;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Function;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.catalog.StagedTable;
import org.apache.flink.table.connector.sink.abilities.SupportsStaging.StagingPurpose;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A collection that takes its name when its job has finished. The planner creates it; Flink then
 * serializes this object, and the JobManager commits or aborts.
 */
final class StagedCollection implements StagedTable {
  private static final long serialVersionUID = 1L;
  private static final Logger LOG = LoggerFactory.getLogger(StagedCollection.class);

  /** The longest that a job may take; then the node drops what a lost JobManager has left. */
  private static final Duration KEEP = Duration.ofDays(7);

  private final Target target;
  private final StagingPurpose purpose;
  private @Nullable String staged;

  private StagedCollection(Target target, StagingPurpose purpose) {
    this.target = target;
    this.purpose = purpose;
  }

  /**
   * Creates nothing yet.
   *
   * @throws ValidationException if the name is taken, and the statement does not allow for that
   */
  static StagedCollection plan(Target target, StagingPurpose purpose) {
    StagedCollection planned = new StagedCollection(target, purpose);
    if (purpose == StagingPurpose.CREATE_TABLE_AS
        && planned.ask(database -> Target.exists(database, target.collection()))) {
      throw new ValidationException(
          target + " exists already; expected another name, or CREATE OR REPLACE TABLE");
    }
    return planned;
  }

  /** The name to write to. Only the first call creates the collection. */
  String create(CollectionSpec spec) {
    String name =
        Objects.requireNonNullElseGet(
            staged, () -> ask(database -> database.stageCollection(spec, KEEP).name()));
    staged = name;
    return name;
  }

  @Override
  public void begin() {
    // The sink had to know the name, so the collection is there already.
  }

  @Override
  public void commit() {
    String written = Objects.requireNonNull(staged, "a job without a sink");
    Existing existing =
        switch (purpose) {
          case CREATE_TABLE_AS, CREATE_TABLE_AS_IF_NOT_EXISTS -> Existing.KEPT;
          case REPLACE_TABLE_AS, CREATE_OR_REPLACE_TABLE_AS -> Existing.REPLACED;
        };
    try {
      ask(database -> database.publishCollection(written, target.collection(), existing));
    } catch (VicinalException e) {
      abort();
      if (e.code() != ErrorCode.COLLECTION_EXISTS
          || purpose != StagingPurpose.CREATE_TABLE_AS_IF_NOT_EXISTS) {
        throw e;
      }
    }
  }

  @Override
  public void abort() {
    String written = Objects.requireNonNull(staged, "a job without a sink");
    try {
      ask(database -> {
        database.dropCollection(written);
        return written;
      });
    } catch (VicinalException e) {
      LOG.warn("collection {} may stay, unlisted, until it expires", written, e);
    }
  }

  private <T> T ask(Function<RemoteDatabase, T> request) {
    ConnectionOptions anonymous = ConnectionOptions.of(target.uri());
    String apiKey = target.apiKey();
    ConnectionOptions connection = apiKey == null ? anonymous : anonymous.withApiKey(apiKey);
    return ShortConnection.ask(connection, request);
  }
}
