package io.vicinal.protocol.search;

import io.vicinal.api.SearchExplanation;
import io.vicinal.api.SearchExplanation.Codes;
import io.vicinal.api.SearchExplanation.Cost;
import io.vicinal.api.SearchExplanation.Plan;
import io.vicinal.api.SearchExplanation.Segment;
import io.vicinal.api.SearchExplanation.Source;
import io.vicinal.api.SearchExplanation.Way;
import io.vicinal.api.SearchExplanation.Width;
import io.vicinal.api.SearchExplanation.Work;
import io.vicinal.protocol.json.Required;
import io.vicinal.protocol.transport.ProtocolVersion;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * The JSON form of a {@link SearchExplanation}.
 *
 * @param rounds how often the segments were searched
 * @param segments those that have records
 */
public record ExplanationJson(int rounds, List<SegmentJson> segments) {
  /** Copies the list. */
  public ExplanationJson {
    segments = Required.elements(segments, "segments");
  }

  /** The JSON form of an explanation. */
  public static ExplanationJson of(SearchExplanation explanation) {
    return new ExplanationJson(
        explanation.rounds(), explanation.segments().stream().map(SegmentJson::of).toList());
  }

  /**
   * This JSON object without the keys that a client or a node of an earlier version would refuse.
   */
  public ExplanationJson readableIn(ProtocolVersion version) {
    return new ExplanationJson(
        rounds, segments.stream().map(segment -> segment.readableIn(version)).toList());
  }

  /** The explanation. */
  public SearchExplanation toExplanation() {
    return new SearchExplanation(rounds, segments.stream().map(SegmentJson::toSegment).toList());
  }

  /** A segment. */
  public record SegmentJson(
      int shard, long segment, long records, long matching, PlanJson plan, WorkJson work) {
    /** Refuses a JSON object without plan or work. */
    public SegmentJson {
      plan = Required.present(plan, "plan");
      work = Required.present(work, "work");
    }

    static SegmentJson of(Segment segment) {
      return new SegmentJson(
          segment.shard(),
          segment.segment(),
          segment.records(),
          segment.matching(),
          PlanJson.of(segment.plan()),
          WorkJson.of(segment.work()));
    }

    SegmentJson readableIn(ProtocolVersion version) {
      EfJson width = plan.width();
      if (width == null) {
        return this;
      }
      EfJson known =
          new EfJson(
              width.ef(),
              width.recallTarget(),
              width.source(),
              width.recall(),
              version.isAtLeast(ProtocolVersion.SCHEMA_IDS) ? width.observedRecall() : null,
              version.isAtLeast(ProtocolVersion.EXTENSIBLE) ? width.observedAt() : null);
      PlanJson shown = new PlanJson(plan.way(), plan.costs(), known, plan.codes());
      return new SegmentJson(shard, segment, records, matching, shown, work);
    }

    Segment toSegment() {
      return new Segment(shard, segment, records, matching, plan.toPlan(), work.toWork());
    }
  }

  /** How a segment was searched. */
  public record PlanJson(Way way, List<Cost> costs, @Nullable EfJson width, @Nullable Codes codes) {
    /** Copies the list, and refuses a JSON object without a way. */
    public PlanJson {
      way = Required.present(way, "way");
      costs = Required.elements(costs, "costs");
    }

    static PlanJson of(Plan plan) {
      return new PlanJson(
          plan.way(),
          plan.costs(),
          plan.width().map(EfJson::of).orElse(null),
          plan.codes().orElse(null));
    }

    Plan toPlan() {
      return new Plan(
          way, costs, Optional.ofNullable(width).map(EfJson::toWidth), Optional.ofNullable(codes));
    }
  }

  /**
   * The {@code ef} of a graph search.
   *
   * @param ef the number of candidates; absent if every match is compared
   * @param recallTarget the recall that the ef is to reach; absent if the ef was given
   * @param source where the setting came from
   * @param recall what the calibration expects; absent if it is not known
   * @param observedRecall what real queries have found in the shard; absent if none were checked
   * @param observedAt the time of that check, in ISO 8601
   */
  public record EfJson(
      @Nullable Integer ef,
      @Nullable Double recallTarget,
      Source source,
      @Nullable Double recall,
      @Nullable Double observedRecall,
      @Nullable String observedAt) {
    /** Refuses a JSON object without a source. */
    public EfJson {
      source = Required.present(source, "source");
    }

    static EfJson of(Width width) {
      return new EfJson(
          width.ef().isPresent() ? width.ef().getAsInt() : null,
          value(width.recallTarget()),
          width.source(),
          value(width.recall()),
          value(width.observedRecall()),
          width.observedAt().map(Instant::toString).orElse(null));
    }

    Width toWidth() {
      return new Width(
          ef == null ? OptionalInt.empty() : OptionalInt.of(ef),
          optional(recallTarget),
          source,
          optional(recall),
          optional(observedRecall),
          Optional.ofNullable(observedAt).map(Instant::parse));
    }

    private static @Nullable Double value(OptionalDouble number) {
      return number.isPresent() ? number.getAsDouble() : null;
    }

    private static OptionalDouble optional(@Nullable Double number) {
      return number == null ? OptionalDouble.empty() : OptionalDouble.of(number);
    }
  }

  /**
   * What a segment took.
   *
   * @param filterMicros microseconds until the matches were known
   * @param searchMicros microseconds of the search itself
   */
  public record WorkJson(
      long distanceComputations, long vectorComparisons, long filterMicros, long searchMicros) {
    static WorkJson of(Work work) {
      return new WorkJson(
          work.distanceComputations(),
          work.vectorComparisons(),
          work.filtering().toNanos() / 1_000,
          work.searching().toNanos() / 1_000);
    }

    Work toWork() {
      return new Work(
          distanceComputations,
          vectorComparisons,
          Duration.ofNanos(1_000 * filterMicros),
          Duration.ofNanos(1_000 * searchMicros));
    }
  }
}
