package io.vicinal.server.rest;

import io.vicinal.cluster.job.Jobs;
import java.util.List;
import java.util.function.Supplier;

/** Watches and cancels the jobs of all nodes. */
record JobRoutes(Supplier<Jobs> jobs) {
  static final String JOBS = "/v1/jobs";

  private static final String PARAMETER = "job";
  private static final String JOB = JOBS + "/{" + PARAMETER + "}";

  List<Route> routes() {
    return List.of(
        Route.get(JOBS, this::list),
        Route.get(JOB, this::show),
        Route.post(JOB + "/cancel", this::cancel));
  }

  private void list(Exchange exchange) {
    exchange.answer(200, allowed(exchange).list());
  }

  private void show(Exchange exchange) {
    exchange.answer(200, allowed(exchange).find(exchange.pathParameter(PARAMETER)));
  }

  private void cancel(Exchange exchange) {
    exchange.answer(200, allowed(exchange).cancel(exchange.pathParameter(PARAMETER)));
  }

  private Jobs allowed(Exchange exchange) {
    exchange.caller().requireEverything();
    exchange.allowParameters();
    return jobs.get();
  }
}
