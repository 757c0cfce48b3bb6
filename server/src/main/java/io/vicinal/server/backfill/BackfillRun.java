package io.vicinal.server.backfill;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.backfill.VectorFill;
import io.vicinal.api.internal.backfill.VectorFiller;
import io.vicinal.api.internal.model.TextVectors;
import io.vicinal.api.internal.rules.SourceProperties;
import io.vicinal.client.Retries;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.job.Job;
import io.vicinal.protocol.backfill.BackfillResult;
import io.vicinal.server.text.DocumentModel;
import io.vicinal.server.text.EmbeddingCalls;
import io.vicinal.server.text.WaitPolicy;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fills one field for the job that has claimed it, and waits out all outages. For one thread. */
final class BackfillRun implements VectorFiller.Calls, WaitPolicy {
  private static final Logger logger = LoggerFactory.getLogger(BackfillRun.class);

  /** Fewer records are quickly indexed again, and quickly scanned. */
  private static final int LEAST_FLUSHED_ROWS = 10_000;

  private final BackfillClaim claim;
  private final ShardedCollection collection;
  private final EmbeddingSource source;
  private final DocumentModel model;
  private final RefusedTexts refused;
  private final Job job;
  private final Pace pace;
  private final MissingVectors missing;
  private final WindowScan windows;

  private long rows;
  private long filled;
  private long embedded;

  BackfillRun(
      BackfillClaim claim,
      ShardedCollection collection,
      DocumentModel model,
      RefusedTexts refused,
      Job job,
      Pace pace) {
    this.claim = claim;
    this.collection = collection;
    this.source = claim.properties().source(collection.schema());
    this.model = model;
    this.refused = refused;
    this.job = job;
    this.pace = pace;
    this.missing = new MissingVectors(collection, source);
    this.windows = new WindowScan(missing, refused, System::nanoTime);
  }

  /** Returns once a scan has found nothing to embed. */
  BackfillResult run() {
    try (windows) {
      return fillAll();
    }
  }

  private BackfillResult fillAll() {
    TextSample total = retried(() -> missing.total(model.counter()));
    rows = total.texts();
    pace.expect(rows / collection.shards());
    job.progress().addTotal(total.bytes());
    logger.info("job {} embeds {} records with about {} tokens", job.id(), rows, total.tokens());
    // Only sealed records keep their place, and with it the indexes of their other fields.
    if (rows >= LEAST_FLUSHED_ROWS) {
      flush();
    }
    VectorFiller filler =
        new VectorFiller(
            collection.schema().vectorField(source.field()),
            source.column(),
            model.textsPerCall(),
            this);
    long flushed = 0;
    while (true) {
      MissingVectors.Window window = retried(windows::next);
      report("");
      if (window.idsByText.isEmpty() && filled - flushed >= LEAST_FLUSHED_ROWS) {
        // The field gets its index before searches change to it. Then the scan is repeated.
        flush();
        flushed = filled;
      } else if (window.idsByText.isEmpty()) {
        proceed();
        window.refusals.forEach(each -> logger.warn("job {} has no vector for {}", job.id(), each));
        return new BackfillResult(filled, embedded, window.refused, window.refusals);
      }
      filler.fill(window.idsByText.values().iterator());
    }
  }

  private void flush() {
    report("; writing segments");
    retried(() -> {
      collection.flush();
      return true;
    });
    // The pauses have already allowed for this indexing.
    pace.beginStep();
  }

  @Override
  public void beforeStep() {
    if (refused.isFull()) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          ("Cannot backfill '%s': the model '%s' has refused %d texts; check its"
                  + " endpoint, and start the backfill again")
              .formatted(source.field(), source.model(), RefusedTexts.LIMIT));
    }
    report("");
    pace.awaitStep(this::claimedSchema, source.field());
  }

  @Override
  public List<VectorRecord> get(List<RecordId> ids, Projection projection) {
    return retried(() -> collection.get(ids, projection));
  }

  @Override
  public TextVectors embed(List<String> texts) {
    TextVectors result = new EmbeddingCalls(model, this).embed(texts, 0);
    embedded += result.vectors().size();
    return result;
  }

  @Override
  public void write(List<VectorFill> fills) {
    filled += retried(() -> collection.fillVectors(source.field(), fills)).upserted();
    job.progress()
        .addDone(fills.stream().mapToLong(each -> MissingVectors.bytes(each.text())).sum());
    pace.wrote(fills.size());
  }

  @Override
  public void refused(String text, String reason) {
    refused.add(text, reason);
  }

  @Override
  public void proceed() {
    CollectionSchema unused = claimedSchema();
  }

  @Override
  public boolean shouldRetry(VicinalException outage, Duration waited, int vectors) {
    report("; waiting for the model: " + outage.getMessage());
    return true;
  }

  /** The present schema, unless the job is to stop. */
  private CollectionSchema claimedSchema() {
    job.progress().checkCancelled();
    windows.closeIfExpired();
    ShardedCollection present = claim.database().collection(claim.collection());
    CollectionSchema schema = present.schema();
    if (!present.uuid().equals(collection.uuid())
        || !SourceProperties.all(schema).contains(source)) {
      throw new VicinalException(
          ErrorCode.UNAVAILABLE,
          ("Cannot go on with the backfill of '%s': the field or its source has"
                  + " changed. If the field still has a source, a new job fills it. To finish"
                  + " a change of model, repeat its command")
              .formatted(source.field()));
    }
    claim.properties().requireRunner(schema, BackfillClaim.runnerOf(job));
    return schema;
  }

  /** Pauses by itself, because {@link Retries#run} would not notice a cancel or a lost claim. */
  private <T> T retried(Supplier<T> call) {
    Retries retries =
        new Retries(ChronoUnit.FOREVER.getDuration(), System::nanoTime).loggedAs(BackfillRun.class);
    while (true) {
      try {
        return call.get();
      } catch (VicinalException e) {
        Duration pause = retries.failed(e);
        report("; waiting for the collection: " + e.getMessage());
        Pace.pause(pause, this::proceed);
      }
    }
  }

  private void report(String more) {
    job.progress()
        .begin(
            "filled '%s' in %d of %d records%s"
                .formatted(source.field(), filled, Math.max(filled, rows), more));
  }
}
