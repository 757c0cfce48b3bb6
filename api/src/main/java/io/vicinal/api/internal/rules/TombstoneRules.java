package io.vicinal.api.internal.rules;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.Timestamps;
import io.vicinal.api.VicinalException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Decides which deletes with a version a collection takes, and for how long it remembers them. */
public final class TombstoneRules {
  /** The property of a table that holds {@link CollectionSchema#tombstoneRetention}. */
  public static final String PROPERTY = "tombstone-retention";

  private static final DurationProperty RETENTION =
      new DurationProperty(PROPERTY, Duration.ofSeconds(1));

  private TombstoneRules() {}

  /** Empty also for a value that {@link #checkProperty} refuses: earlier releases kept any. */
  public static Optional<Duration> retention(CollectionSchema schema) {
    return schema.versionField().isEmpty() ? Optional.empty() : RETENTION.value(schema);
  }

  /**
   * Refuses a property that would have no effect.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT}
   */
  public static void checkProperty(CollectionSchema schema) {
    if (schema.versionField().isEmpty()) {
      RETENTION.refuseIfSet(schema, "a collection with a version field");
    }
    RETENTION.check(schema, "P7D");
  }

  /**
   * Refuses a delete with a version that the collection could not remember or compare.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_RECORD}
   */
  public static void check(CollectionSchema schema, RecordId id, long version) {
    if (retention(schema).isEmpty()) {
      throw refusal(
          id,
          version,
          ("the collection remembers no deletes; give it a version field and the"
                  + " property '%s', such as P7D, or delete without a version")
              .formatted(PROPERTY));
    }
    checkRange(schema, id, version);
  }

  static void checkRange(CollectionSchema schema, RecordId id, long version) {
    String field = schema.versionField().orElseThrow();
    if (schema.attribute(field).type() == ScalarType.INT32 && version != (int) version) {
      throw refusal(id, version, "expected an int32, as '" + field + "' is");
    }
  }

  private static VicinalException refusal(RecordId id, long version, String why) {
    return new VicinalException(
        ErrorCode.INVALID_RECORD,
        "Cannot delete record " + id + " at version " + version + ": " + why);
  }

  /**
   * The delete that a change stream means. It has a version if the collection remembers deletes and
   * the event has one. Zero is none: Debezium sends it for a required column that was not logged,
   * and with it the delete would be older than its record.
   *
   * @param version reads the value of the version field from the event, as a record would have it
   */
  public static Mutation.Delete ofStream(
      CollectionSchema schema, RecordId id, Function<String, @Nullable Object> version) {
    Object value =
        retention(schema).isEmpty() ? null : version.apply(schema.versionField().orElseThrow());
    long number = version(value).orElse(0);
    return number == 0 ? new Mutation.Delete(id) : Mutation.Delete.at(id, number);
  }

  /** The version that a value of the version field is; of a timestamp, in microseconds. */
  public static OptionalLong version(@Nullable Object value) {
    if (value instanceof Instant time) {
      return OptionalLong.of(Timestamps.micros(time));
    }
    return value instanceof Number whole
        ? OptionalLong.of(whole.longValue())
        : OptionalLong.empty();
  }
}
