package io.vicinal.protocol.search;

import io.vicinal.api.ReadLevel;
import io.vicinal.api.ReadReport;
import io.vicinal.api.ShardOutcome;
import io.vicinal.api.ShardReport;
import io.vicinal.protocol.json.Required;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A {@link ReadReport} as JSON.
 *
 * @param consistency the level that was used
 * @param missing the shards whose records the answer may lack
 * @param shards every shard
 */
public record ReadReportJson(ReadLevel consistency, List<Integer> missing, List<ShardPart> shards) {
  /** Refuses a JSON object that lacks a key. */
  public ReadReportJson {
    consistency = Required.present(consistency, "consistency");
    missing = Required.elements(missing, "missing");
    shards = Required.elements(shards, "shards");
  }

  /** The JSON form of a report. */
  public static ReadReportJson of(ReadReport report) {
    return new ReadReportJson(
        report.level(), report.missing(), report.shards().stream().map(ShardPart::of).toList());
  }

  /** The report. */
  public ReadReport toReport() {
    return new ReadReport(
        consistency,
        shards.stream().map(part -> part.toReport(missing.contains(part.shard()))).toList());
  }

  /** A {@link ShardReport}; what is empty there is absent here. */
  public record ShardPart(
      int shard,
      ShardOutcome outcome,
      @Nullable String replica,
      @Nullable Long lag,
      @Nullable Long leaderSilenceMillis,
      @Nullable String failure) {
    /** Refuses a JSON object without an outcome. */
    public ShardPart {
      outcome = Required.present(outcome, "outcome");
    }

    static ShardPart of(ShardReport report) {
      return new ShardPart(
          report.shard(),
          report.outcome(),
          report.replica().orElse(null),
          report.lag().isPresent() ? report.lag().getAsLong() : null,
          report.leaderSilence().map(Duration::toMillis).orElse(null),
          report.failure().orElse(null));
    }

    /** A shard can be missing with an outcome that this release does not know. */
    private ShardReport toReport(boolean isMissing) {
      return new ShardReport(
          shard,
          isMissing ? ShardOutcome.MISSING : outcome,
          Optional.ofNullable(replica),
          lag == null ? OptionalLong.empty() : OptionalLong.of(lag),
          Optional.ofNullable(leaderSilenceMillis).map(Duration::ofMillis),
          Optional.ofNullable(failure));
    }
  }
}
