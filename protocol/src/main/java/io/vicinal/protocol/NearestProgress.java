package io.vicinal.protocol;

import io.vicinal.api.ReadReport;
import io.vicinal.api.SearchResult;
import io.vicinal.api.SearchStatistics;
import io.vicinal.protocol.FlightCommand.NearestRequest;
import io.vicinal.protocol.json.Json;
import io.vicinal.protocol.search.ExplanationJson;
import io.vicinal.protocol.search.ReadReportJson;
import io.vicinal.protocol.transport.ProtocolVersion;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The metadata of a batch of neighbours. Every batch of queries is answered by one or more batches
 * of neighbours, and all neighbours of a query are in one of them; a query without neighbours has
 * no row, so this count is how a client knows what is answered.
 *
 * @param answered number of queries answered since the start of the stream, this batch included
 * @param distanceComputations number of distances computed for the queries of this batch
 * @param plan how the search went, if this batch answers one query only; its wording may change
 * @param explanation the same and more, if this batch answers one query only and it was asked for
 * @param read which shards answered the queries of this batch, if the command has the key of that
 *     name
 */
public record NearestProgress(
    long answered,
    long distanceComputations,
    @Nullable String plan,
    @Nullable ExplanationJson explanation,
    @Nullable ReadReportJson read) {

  /** The metadata of a batch of searches that are not explained. */
  public NearestProgress(long answered, long distanceComputations, @Nullable String plan) {
    this(answered, distanceComputations, plan, null, null);
  }

  /**
   * The metadata of some results.
   *
   * @param command of the client; one that sends no read options would refuse a report
   * @param version of the client's protocol
   */
  public static NearestProgress of(
      long answered, List<SearchResult> results, NearestRequest command, ProtocolVersion version) {
    long computations = 0;
    for (SearchResult result : results) {
      computations += result.statistics().distanceComputations();
    }
    ReadReportJson read =
        command.read() == null
            ? null
            : results.stream()
                .flatMap(result -> result.statistics().read().stream())
                .reduce(ReadReport::and)
                .map(ReadReportJson::of)
                .orElse(null);
    if (results.size() != 1) {
      return new NearestProgress(answered, computations, null, null, read);
    }
    SearchStatistics one = results.get(0).statistics();
    return new NearestProgress(
        answered,
        computations,
        one.plan(),
        one.explanation().map(ExplanationJson::of).map(all -> all.readableIn(version)).orElse(null),
        read);
  }

  /** The metadata of a batch. */
  public static NearestProgress parse(byte[] json) {
    return Json.readResponse(json, NearestProgress.class);
  }
}
