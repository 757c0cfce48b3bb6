package io.vicinal.server.backfill;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.backfill.BackfillProperties;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.api.internal.rules.ColumnProperties;
import io.vicinal.api.internal.rules.SourceProperties;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.job.Job;
import io.vicinal.cluster.job.JobKind;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.peer.FeatureGate;
import io.vicinal.protocol.backfill.BackfillEstimate;
import io.vicinal.protocol.backfill.BackfillRequest;
import io.vicinal.protocol.backfill.BackfillResult;
import io.vicinal.protocol.cluster.JobResponse;
import io.vicinal.protocol.json.Json;
import io.vicinal.server.text.DocumentModel;
import io.vicinal.server.text.DocumentModels;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/** Runs the backfills of a node, as jobs of their own or within another job. Thread safe. */
public final class Backfills {
  private static final Duration POLL = Duration.ofMillis(100);

  private final ShardedDatabase database;
  private final FeatureGate features;
  private final DocumentModels models;
  private final BooleanSupplier mayBeSearched;

  /** Only for the fields whose last backfill on this node has left refused texts. */
  private final Map<FieldKey, RefusedTexts> refused = new ConcurrentHashMap<>();

  /** The jobs that {@link #start} has submitted. Guarded by this. */
  private final Map<FieldKey, Job> requested = new HashMap<>();

  /** Identifies a field with its source and model. */
  record FieldKey(UUID collection, EmbeddingSource source) {}

  /**
   * The backfills of a database.
   *
   * @param mayBeSearched false while a backfill without a rate need not leave room for searches
   */
  public Backfills(
      ShardedDatabase database,
      FeatureGate features,
      DocumentModels models,
      BooleanSupplier mayBeSearched) {
    this.database = database;
    this.features = features;
    this.models = models;
    this.mayBeSearched = mayBeSearched;
  }

  /** Scans the texts that lack the vector of a field, and runs no model. */
  public BackfillEstimate estimate(String name, String field) {
    ShardedCollection collection = open(name);
    TextSample total =
        new MissingVectors(collection, key(collection, field).source())
            .total(models.of(database, collection, field).counter());
    return new BackfillEstimate(total.texts(), total.tokens());
  }

  /**
   * Starts a job whose result is a {@link BackfillResult}, or returns the one that is running on
   * any node. A new job sends refused texts again.
   */
  public JobResponse start(String name, BackfillRequest request) {
    ShardedCollection collection = open(name);
    FieldKey key = key(collection, request.field());
    DocumentModel unused = models.of(database, collection, request.field());
    Optional<String> rate = Optional.ofNullable(request.rate()).map(String::valueOf);
    if (rate.isPresent()) {
      database.updateSchema(
          name,
          List.of(
              new SchemaChange.SetProperty(ColumnProperties.backfillRate(request.field()), rate)));
    }
    BackfillClaim claim = new BackfillClaim(database, name, request.field());
    Optional<JobResponse> holder =
        claim.latestRunner().flatMap(claim::job).filter(job -> !job.hasEnded());
    if (holder.filter(job -> isBackfillOf(name, job)).isPresent()) {
      return holder.get();
    }
    return submitOnce(claim, key).document();
  }

  /** Requests share the job that waits for a change of model, because it occupies a thread. */
  private synchronized Job submitOnce(BackfillClaim claim, FieldKey key) {
    requested.values().removeIf(job -> job.isCancelled() || job.document().hasEnded());
    refused.remove(key);
    return requested.computeIfAbsent(
        key,
        any ->
            submit(
                claim,
                job -> tryToClaim(claim, claim.latestRunner(), job),
                job -> run(claim.collection(), key.source().field(), job)));
  }

  private static boolean isBackfillOf(String collection, JobResponse job) {
    return job.kind().equals(JobKind.BACKFILL.text())
        && job.subject().equals(collection)
        && !isCancelled(job);
  }

  /**
   * Waits for a job of {@link #start} while this thread's request is wanted.
   *
   * @throws VicinalException why the job did not succeed
   */
  public BackfillResult await(JobResponse started) {
    JobResponse job = started;
    while (!job.hasEnded()) {
      Pace.pause(POLL, RequestMeter.current()::requireWanted);
      job = database.admin().jobs().find(job.id());
    }
    return Json.read(job.resultOrThrow(), BackfillResult.class, "the result of job " + job.id());
  }

  /**
   * Fills a field in the thread of a job, after any other job that is filling it. The field is
   * complete afterwards, unless the result has refused records. If either job is cancelled, the
   * backfill is suspended. If it fails or its node is lost, a new job continues.
   */
  public BackfillResult run(String name, String field, Job job) {
    BackfillClaim claim = new BackfillClaim(database, name, field);
    Optional<String> runner = claim.latestRunner();
    // A request that comes after a cancellation starts the backfill again.
    boolean isRestart = runner.flatMap(claim::job).filter(Backfills::isCancelled).isPresent();
    while (!tryToClaim(claim, runner, job)) {
      Pace.pause(POLL.multipliedBy(5), job.progress()::checkCancelled);
      Optional<String> awaited = runner;
      runner = claim.latestRunner();
      if (!isRestart
          && runner.filter(each -> !BackfillClaim.isJob(each)).isPresent()
          && !(runner.get().equals(BackfillProperties.MANUAL) && succeeds(claim, awaited, job))) {
        claim.properties().requireRunner(claim.schema(), BackfillClaim.runnerOf(job));
      }
    }
    return runClaimed(claim, job);
  }

  /** Waits for a runner's job. A field can be manual after a success as well as after a stop. */
  private static boolean succeeds(BackfillClaim claim, Optional<String> runner, Job waiter) {
    while (otherRunningJob(claim, runner, waiter).isPresent()) {
      Pace.pause(POLL, waiter.progress()::checkCancelled);
    }
    return runner
        .flatMap(claim::job)
        .filter(job -> job.state().equals(JobResponse.SUCCEEDED))
        .isPresent();
  }

  /** Leaves out a queued job, which may be waiting for this thread. */
  private static Optional<JobResponse> otherRunningJob(
      BackfillClaim claim, Optional<String> runner, Job job) {
    return runner
        .flatMap(claim::job)
        .filter(each ->
            !each.hasEnded()
                && !each.state().equals(JobResponse.QUEUED)
                && !each.id().equals(job.id()));
  }

  private static boolean isCancelled(JobResponse job) {
    return job.state().equals(JobResponse.CANCELLING) || job.state().equals(JobResponse.CANCELLED);
  }

  private static boolean tryToClaim(BackfillClaim claim, Optional<String> runner, Job job) {
    EmbeddingSource unused = claim.properties().source(claim.schema());
    Optional<JobResponse> other = otherRunningJob(claim, runner, job);
    other.ifPresent(each ->
        job.progress().begin("waiting for job " + each.id() + ": " + each.progress().step()));
    return other.isEmpty() && claim.replace(runner, BackfillClaim.runnerOf(job));
  }

  /** Starts a job that nobody has asked for. It does nothing if the runner changes meanwhile. */
  void resume(BackfillClaim claim, Optional<String> runner) {
    Job unused =
        submit(
            claim,
            job -> claim.replace(runner, BackfillClaim.runnerOf(job)),
            job -> runClaimed(claim, job));
  }

  /** The claim is made while the job is queued, so that it counts for a cancellation or a kill. */
  private Job submit(
      BackfillClaim claim, Consumer<Job> claiming, Function<Job, BackfillResult> work) {
    CompletableFuture<Void> claimed = new CompletableFuture<>();
    try {
      Job job =
          database
              .admin()
              .jobs()
              .local()
              .submitBackfill(
                  JobKind.BACKFILL,
                  claim.collection(),
                  each -> {
                    claimed.join();
                    return work.apply(each);
                  });
      claiming.accept(job);
      return job;
    } finally {
      claimed.complete(null);
    }
  }

  private BackfillResult runClaimed(BackfillClaim claim, Job job) {
    String field = claim.properties().field();
    ShardedCollection collection = database.collection(claim.collection());
    FieldKey key = key(collection, field);
    RefusedTexts texts = refusedOf(key);
    try {
      DocumentModel model = models.of(database, collection, field);
      BackfillResult result =
          new BackfillRun(claim, collection, model, texts, job, new Pace(mayBeSearched)).run();
      refused.compute(key, (same, former) -> result.refused() == 0 ? null : texts);
      claim.release(job, result);
      return result;
    } catch (VicinalException e) {
      if (e.code() != ErrorCode.UNAVAILABLE || !hasOtherColumn(collection, claim)) {
        throw e;
      }
      return runClaimed(claim, job);
    } finally {
      if (texts.isFull()) {
        claim.stop(BackfillClaim.runnerOf(job), "the model has refused too many texts");
      } else if (job.isCancelled()) {
        claim.suspend(BackfillClaim.runnerOf(job), "it was cancelled");
      }
    }
  }

  /** Whether the field's source now names another column, as it does after a rename. */
  private boolean hasOtherColumn(ShardedCollection before, BackfillClaim claim) {
    EmbeddingSource former = claim.properties().source(before.schema());
    ShardedCollection present = database.collection(claim.collection());
    return present.uuid().equals(before.uuid())
        && SourceProperties.find(present.schema(), former.field())
            .filter(source -> !source.column().equals(former.column()))
            .isPresent();
  }

  /** Whether the nodes fill the missing vectors of a source without a request. */
  boolean isWatched(CollectionSchema schema, EmbeddingSource source) {
    return EmbeddingSource.in(schema, source.field()).isPresent()
        || (schema.vectorField(source.field()).nullable()
            && models.hasEndpoint(source)
            && mayStartUnasked());
  }

  /** False while a backfill would be refused, or would prevent the rollback of an upgrade. */
  boolean mayStartUnasked() {
    return features.isInUse(Feature.EMBEDDING_SOURCES);
  }

  RefusedTexts refusedOf(FieldKey key) {
    return refused.getOrDefault(key, new RefusedTexts());
  }

  /** Forgets the refused texts of all other fields. */
  void retainRefused(Set<FieldKey> fields) {
    refused.keySet().retainAll(fields);
  }

  private ShardedCollection open(String name) {
    SnapshotAddress.requireCollection(name);
    database.admin().catchUp();
    // Only the first write marks the feature as in use. Spark estimates before it claims a field.
    if (!features.allows(Feature.EMBEDDING_SOURCES)) {
      features.require(Feature.EMBEDDING_SOURCES, "a backfill");
    }
    return database.collection(name);
  }

  static FieldKey key(ShardedCollection collection, String field) {
    return new FieldKey(
        collection.uuid(), new BackfillProperties(field).source(collection.schema()));
  }
}
