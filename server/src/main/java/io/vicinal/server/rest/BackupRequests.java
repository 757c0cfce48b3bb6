package io.vicinal.server.rest;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.job.Job;
import io.vicinal.core.backup.BackupStore;
import io.vicinal.protocol.StoreReference;
import io.vicinal.server.backup.BackupJobs;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** What the routes of backups share: who may call them, and their query parameters. */
record BackupRequests(Supplier<BackupService> service) {
  private static final String STORE = "store";
  private static final String WAIT = "wait";

  /** The store that a request wants listed. */
  BackupStore listed(Exchange exchange) {
    return chosen(exchange, STORE).store().backups();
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
      String wait = single(exchange, WAIT).orElse("true");
      switch (wait) {
        case "true" -> exchange.answer(status, start.apply(exchange, jobs).await());
        case "false" -> {
          Job job = start.apply(exchange, jobs);
          exchange.answerHeader("Location", JobRoutes.JOBS + "/" + job.id());
          exchange.answer(202, job.document());
        }
        default ->
            throw new VicinalException(
                ErrorCode.INVALID_ARGUMENT, WAIT + " is '" + wait + "'; expected true or false");
      }
    };
  }

  /** Takes the store that the path names over from another cluster. */
  void claim(Exchange exchange) {
    exchange.caller().requireEverything();
    exchange.allowParameters();
    String name = exchange.pathParameter(STORE);
    service.get().in(Optional.of(name)).store().claim();
    exchange.answer(200, new StoreReference(name));
  }

  private BackupJobs chosen(Exchange exchange, String... parameters) {
    // Backups are of all collections, and of those that are gone.
    exchange.caller().requireEverything();
    exchange.allowParameters(parameters);
    return service.get().in(single(exchange, STORE));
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
