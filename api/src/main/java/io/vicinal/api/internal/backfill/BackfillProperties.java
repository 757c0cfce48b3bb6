package io.vicinal.api.internal.backfill;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.ColumnProperties;
import io.vicinal.api.internal.rules.SourceProperties;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Reads and changes the properties that control the backfill of a vector field. The property {@link
 * ColumnProperties#backfill} names the only runner that may embed.
 */
public record BackfillProperties(String field) {
  /** The runner of a field whose backfill starts only on request. */
  public static final String MANUAL = "manual";

  /** Begins the name of a runner that is a job of a node. The id of the job follows. */
  public static final String JOB = "job:";

  /** Begins the name of a runner that is a Spark driver. It holds a {@link #lease}. */
  public static final String SPARK = "spark:";

  /** The runner of a field that rests for the time of one {@link #lease}. */
  public static final String PAUSED = "paused";

  /** The nodes remove a lease that has not changed for this long. */
  public static final Duration LEASE_TIME = Duration.ofMinutes(10);

  /** Separates a runner from the number of its last renewal. */
  private static final String RENEWAL = "#";

  /** Follows a runner that has taken over a manual field, so the setting outlasts its process. */
  private static final String WAS_MANUAL = ";" + MANUAL;

  /**
   * The field's source, which may be lenient.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_FIELD}, or {@link ErrorCode#INVALID_ARGUMENT}
   *     if it has none
   */
  public EmbeddingSource source(CollectionSchema schema) {
    return SourceProperties.find(schema, schema.vectorField(field).name())
        .orElseThrow(() ->
            new VicinalException(
                ErrorCode.INVALID_ARGUMENT,
                Printable.of("Cannot backfill '%s': %s".formatted(field, lack(schema)))));
  }

  private String lack(CollectionSchema schema) {
    Optional<String> column = SourceProperties.lenientColumn(schema, field);
    if (column.isEmpty()) {
      return ("it has no source; name its text column in the property '%s'. If writers send their"
              + " own vectors, first set '%s' to 'lenient'")
          .formatted(ColumnProperties.source(field), ColumnProperties.mode(field));
    }
    if (EmbeddingModel.nameIn(schema, field).isEmpty()) {
      return "it names no model; set the property '%s'".formatted(EmbeddingModel.property(field));
    }
    return ("its source '%s' has lapsed; name a string column outside the primary key in the"
            + " property '%s'. For chunks, the field must be that of 'chunking.vector'")
        .formatted(column.get(), ColumnProperties.source(field));
  }

  /** Empty if the nodes may start a backfill by themselves. */
  public Optional<String> runner(CollectionSchema schema) {
    return value(schema)
        .map(each -> each.replace(WAS_MANUAL, ""))
        .map(each -> each.startsWith(SPARK) ? each.split(RENEWAL, 2)[0] : each);
  }

  /** The runner with its last renewal, if it is one that expires. */
  public Optional<String> lease(CollectionSchema schema) {
    return value(schema).filter(each -> each.startsWith(SPARK) || each.equals(PAUSED));
  }

  /** Extends the lease of a runner that still has the field. Each call needs another number. */
  public void renew(VectorDatabase database, String collection, String runner, long number) {
    changeIfRunBy(
        database,
        collection,
        Optional.of(runner),
        present -> List.of(claim(present, runner + RENEWAL + number)));
  }

  private Optional<String> value(CollectionSchema schema) {
    return Optional.ofNullable(schema.layout().properties().get(ColumnProperties.backfill(field)));
  }

  /** The change that names a runner, or none. */
  public SchemaChange setRunner(Optional<String> runner) {
    return new SchemaChange.SetProperty(ColumnProperties.backfill(field), runner);
  }

  /** Whether the backfill is manual, or was manual before its runner took it over. */
  public boolean isManual(CollectionSchema schema) {
    return value(schema)
        .filter(each -> each.equals(MANUAL) || each.endsWith(WAS_MANUAL))
        .isPresent();
  }

  /** The change that gives the field to a runner, and remembers whether it is manual. */
  public SchemaChange claim(CollectionSchema schema, String runner) {
    return setRunner(
        Optional.of(isManual(schema) && !runner.equals(MANUAL) ? runner + WAS_MANUAL : runner));
  }

  /** The change that ends a {@link #claim}, and restores the setting from before it. */
  public SchemaChange release(CollectionSchema schema) {
    return setRunner(isManual(schema) ? Optional.of(MANUAL) : Optional.empty());
  }

  /** Makes changes if the field still has the expected runner, and returns the resulting schema. */
  public CollectionSchema changeIfRunBy(
      VectorDatabase database,
      String collection,
      Optional<String> expected,
      Function<CollectionSchema, List<SchemaChange>> changes) {
    return database
        .updateSchema(
            collection,
            present ->
                present.findVectorField(field).isPresent() && runner(present).equals(expected)
                    ? changes.apply(present)
                    : List.of())
        .schema();
  }

  /**
   * Stops a runner that has lost the field.
   *
   * @throws VicinalException {@link ErrorCode#JOB_CANCELLED} if a user has taken the field from the
   *     nodes; otherwise {@link ErrorCode#CONDITION_FAILED}
   */
  public void requireRunner(CollectionSchema schema, String expected) {
    Optional<String> runner = runner(schema);
    if (!runner.equals(Optional.of(expected))) {
      boolean isWithNodes = runner.map(name -> name.startsWith(JOB)).orElse(true);
      throw new VicinalException(
          isWithNodes ? ErrorCode.CONDITION_FAILED : ErrorCode.JOB_CANCELLED,
          Printable.of(
              "the backfill '%s' has stopped, because the property '%s' is now %s"
                  .formatted(expected, ColumnProperties.backfill(field), runner.orElse("unset"))));
    }
  }
}
