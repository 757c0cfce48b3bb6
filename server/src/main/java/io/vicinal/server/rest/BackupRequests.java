package io.vicinal.server.rest;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.job.Job;
import io.vicinal.core.backup.BackupStore;
import io.vicinal.protocol.backup.BackupDetails;
import io.vicinal.protocol.backup.StoreReference;
import io.vicinal.server.backup.BackupJobs;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What the routes of backups share: who may call them, and their query parameters. */
record BackupRequests(Supplier<BackupService> service) {
  private static final String STORE = "store";
  static final String WAIT = "wait";
  private static final String DETAILS = "details";

  /** The store that a request wants listed. */
  BackupStore listed(Exchange exchange) {
    return chosen(exchange, STORE, DETAILS).store().backups();
  }

  /**
   * The details of a listing, if the request asks for them.
   *
   * @param listed the names in the listing
   * @param nameOf the name under which it has the backup of a collection
   */
  @Nullable BackupDetails details(
      Exchange exchange, List<String> listed, Function<SnapshotAddress, String> nameOf) {
    if (!flag(exchange, DETAILS).orElse(false)) {
      return null;
    }
    BackupJobs jobs = chosen(exchange, STORE, DETAILS);
    return new BackupDetails(
        jobs.store().backups().damaged().stream()
            .map(nameOf)
            .distinct()
            .filter(listed::contains)
            .toList(),
        jobs.foreign().stream().filter(listed::contains).toList());
  }

  /**
   * A route that starts a job. It answers with the job's result, or with the job itself if the
   * request does not wait.
   *
   * @param status of an answer with the result
   */
  Route.Action job(int status, BiFunction<Exchange, BackupJobs, Job> start) {
    return exchange -> {
      BackupJobs jobs = chosen(exchange, STORE, WAIT);
      answerWithJob(exchange, status, () -> start.apply(exchange, jobs));
    };
  }

  /** Starts a job, and answers as the parameter {@value #WAIT} says. */
  static void answerWithJob(Exchange exchange, int status, Supplier<Job> start) {
    if (flag(exchange, WAIT).orElse(true)) {
      exchange.answer(status, start.get().await());
    } else {
      Job job = start.get();
      exchange.answerHeader("Location", JobRoutes.JOBS + "/" + job.id());
      exchange.answer(202, job.document());
    }
  }

  /** Takes the store that the path names over from another cluster. */
  void claim(Exchange exchange) {
    exchange.caller().requireEverything();
    exchange.allowParameters();
    String name = exchange.pathParameter(STORE);
    service.get().in(Optional.of(name)).claim();
    exchange.answer(200, new StoreReference(name));
  }

  private BackupJobs chosen(Exchange exchange, String... parameters) {
    // Backups are of all collections, and of those that are gone.
    exchange.caller().requireEverything();
    exchange.allowParameters(parameters);
    return service.get().in(single(exchange, STORE));
  }

  static Optional<Boolean> flag(Exchange exchange, String name) {
    Optional<String> value = single(exchange, name);
    if (value.isPresent() && !List.of("true", "false").contains(value.get())) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT, name + " is '" + value.get() + "'; expected true or false");
    }
    return value.map(Boolean::valueOf);
  }

  private static Optional<String> single(Exchange exchange, String name) {
    List<String> values = exchange.parameters(name);
    if (exchange.hasParameter(name) && values.size() != 1) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT, name + " has " + values.size() + " values; expected one");
    }
    return values.stream().findFirst();
  }
}
