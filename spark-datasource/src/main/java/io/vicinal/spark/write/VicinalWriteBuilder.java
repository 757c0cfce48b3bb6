package io.vicinal.spark.write;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DocumentKey;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.spark.connection.CollectionHandle;
import io.vicinal.spark.connection.TableOption;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.connector.write.LogicalWriteInfo;
import org.apache.spark.sql.connector.write.SupportsDynamicOverwrite;
import org.apache.spark.sql.connector.write.SupportsTruncate;
import org.apache.spark.sql.connector.write.Write;
import org.apache.spark.sql.connector.write.WriteBuilder;
import org.apache.spark.sql.internal.connector.SupportsStreamingUpdateAsAppend;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * Builds an append or an overwrite. The updates of a stream are appends, for a record replaces that
 * of its id.
 */
public final class VicinalWriteBuilder
    implements SupportsTruncate, SupportsDynamicOverwrite, SupportsStreamingUpdateAsAppend {
  private final WriteDestination destination;
  private final LogicalWriteInfo info;
  private final CaseInsensitiveStringMap options;
  private final WriteSettings settings;
  private final Replacement overwritten;
  private final Optional<Supplier<Dataset<Row>>> query;
  private final Supplier<Evolution> preparation;
  private Replacement replacement = Replacement.NONE;

  /**
   * The builder of one write.
   *
   * @param overwritten the records that go if the write is an overwrite
   * @param query gives its rows; empty for a stream
   * @param preparation see {@link PreparedWrite}
   */
  public VicinalWriteBuilder(
      WriteDestination destination,
      LogicalWriteInfo info,
      CaseInsensitiveStringMap options,
      WriteSettings settings,
      Replacement overwritten,
      Optional<Supplier<Dataset<Row>>> query,
      Supplier<Evolution> preparation) {
    this.destination = destination;
    this.info = info;
    this.options = options;
    this.settings = settings;
    this.overwritten = overwritten;
    this.query = query;
    this.preparation = preparation;
  }

  @Override
  public WriteBuilder truncate() {
    replacement = overwritten;
    return this;
  }

  /** A table without a partition key is one partition, as in Iceberg. */
  @Override
  public WriteBuilder overwriteDynamicPartitions() {
    CollectionHandle collection = destination.collection();
    Optional<String> key = collection.schema().partitionKey();
    if (key.isPresent()) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          ("Cannot do a dynamic overwrite of collection '%s', which has a partition key. Name the"
                  + " records to replace, as in INSERT INTO … REPLACE WHERE %s IN (…). If"
                  + " spark.sql.sources.partitionOverwriteMode is static, INSERT OVERWRITE replaces"
                  + " the PARTITION that it names, or else all records")
              .formatted(collection.name(), Printable.of(key.get())));
    }
    replacement = new Replacement.All(false);
    return this;
  }

  @Override
  public Write build() {
    // The rows of a stream have passed no rule of the analyzer.
    WholeDocuments.refuseByName(destination.collection().schema(), info.schema());
    Replacement replaced = replaced();
    MeteredWrite write = write(replaced);
    if (settings.bulk().isShuffled()) {
      return shuffled(write, ShuffledWrite.Unit.SHARD);
    }
    return replaced instanceof Replacement.Documents
        ? shuffled(write, ShuffledWrite.Unit.DOCUMENT)
        : write;
  }

  private Write shuffled(MeteredWrite write, ShuffledWrite.Unit unit) {
    CollectionHandle collection = destination.collection();
    int shards = collection.spec().shards();
    int tasks =
        query.isPresent()
            ? settings.bulk().tasksFor(shards, query.get().get())
            : settings.bulk().tasksFor(shards);
    return new ShuffledWrite(write, collection.schema(), info.schema(), unit, tasks);
  }

  private MeteredWrite write(Replacement replaced) {
    AtomicWrite atomic = AtomicWrite.of(destination, settings, info, options, replaced);
    return new PreparedWrite(
        destination,
        preparation,
        settings.isDirect() && replaced instanceof Replacement.None
            ? new DirectWrite(destination.collection(), settings, info.schema(), atomic)
            : atomic);
  }

  private Replacement replaced() {
    if (!TableOption.REPLACE_DOCUMENTS.isTrue(options)) {
      return replacement;
    }
    CollectionSchema schema = destination.collection().schema();
    DocumentKey.of(schema);
    if (replacement instanceof Replacement.Matching) {
      throw documentsRefused("expected an append, not an overwrite by a condition");
    }
    if (schema.versionField().isPresent()) {
      throw documentsRefused(
          "it would ignore the version field '%s'; use replace_documents of the Python client"
              .formatted(schema.versionField().get()));
    }
    return replacement instanceof Replacement.All ? replacement : new Replacement.Documents();
  }

  private static VicinalException documentsRefused(String remedy) {
    return new VicinalException(
        ErrorCode.INVALID_CONFIGURATION,
        "Cannot write with the option '%s': %s"
            .formatted(TableOption.REPLACE_DOCUMENTS.key(), remedy));
  }
}
