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
 * How a search went, as a document; see {@link SearchExplanation}.
 *
 * @param rounds how often the segments were searched
 * @param segments those that have records
 */
public record ExplanationDocument(int rounds, List<SegmentDocument> segments) {
  /** Copies the list. */
  public ExplanationDocument {
    segments = Required.elements(segments, "segments");
  }

  /** The document of an explanation. */
  public static ExplanationDocument of(SearchExplanation explanation) {
    return new ExplanationDocument(
        explanation.rounds(), explanation.segments().stream().map(SegmentDocument::of).toList());
  }

  /** This document without the keys that a client or a node of an earlier version would refuse. */
  public ExplanationDocument readableIn(ProtocolVersion version) {
    return new ExplanationDocument(
        rounds, segments.stream().map(segment -> segment.readableIn(version)).toList());
  }

  /** The explanation. */
  public SearchExplanation toExplanation() {
    return new SearchExplanation(
        rounds, segments.stream().map(SegmentDocument::toSegment).toList());
  }

  /** A segment. */
  public record SegmentDocument(
      int shard, long segment, long records, long matching, PlanDocument plan, WorkDocument work) {
    /** Refuses a document without plan or work. */
    public SegmentDocument {
      plan = Required.present(plan, "plan");
      work = Required.present(work, "work");
    }

    static SegmentDocument of(Segment segment) {
      return new SegmentDocument(
          segment.shard(),
          segment.segment(),
          segment.records(),
          segment.matching(),
          PlanDocument.of(segment.plan()),
          WorkDocument.of(segment.work()));
    }

    SegmentDocument readableIn(ProtocolVersion version) {
      WidthDocument width = plan.width();
      if (width == null) {
        return this;
      }
      WidthDocument known =
          new WidthDocument(
              width.ef(),
              width.recallTarget(),
              width.source(),
              width.recall(),
              version.isAtLeast(ProtocolVersion.SCHEMA_IDS) ? width.observedRecall() : null,
              version.isAtLeast(ProtocolVersion.EXTENSIBLE) ? width.observedAt() : null);
      PlanDocument shown = new PlanDocument(plan.way(), plan.costs(), known, plan.codes());
      return new SegmentDocument(shard, segment, records, matching, shown, work);
    }

    Segment toSegment() {
      return new Segment(shard, segment, records, matching, plan.toPlan(), work.toWork());
    }
  }

  /** How a segment was searched. */
  public record PlanDocument(
      Way way, List<Cost> costs, @Nullable WidthDocument width, @Nullable Codes codes) {
    /** Copies the list, and refuses a document without a way. */
    public PlanDocument {
      way = Required.present(way, "way");
      costs = Required.elements(costs, "costs");
    }

    static PlanDocument of(Plan plan) {
      return new PlanDocument(
          plan.way(),
          plan.costs(),
          plan.width().map(WidthDocument::of).orElse(null),
          plan.codes().orElse(null));
    }

    Plan toPlan() {
      return new Plan(
          way,
          costs,
          Optional.ofNullable(width).map(WidthDocument::toWidth),
          Optional.ofNullable(codes));
    }
  }

  /**
   * The width of a walk.
   *
   * @param ef the width; absent if every match is compared
   * @param recallTarget what the width is to find; absent if it was given itself
   * @param source who said so
   * @param recall what the calibration expects; absent if it is not known
   * @param observedRecall what real queries have found in the shard; absent if none were checked
   * @param observedAt the time of that check, in ISO 8601
   */
  public record WidthDocument(
      @Nullable Integer ef,
      @Nullable Double recallTarget,
      Source source,
      @Nullable Double recall,
      @Nullable Double observedRecall,
      @Nullable String observedAt) {
    /** Refuses a document without a source. */
    public WidthDocument {
      source = Required.present(source, "source");
    }

    static WidthDocument of(Width width) {
      return new WidthDocument(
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
  public record WorkDocument(
      long distanceComputations, long vectorComparisons, long filterMicros, long searchMicros) {
    static WorkDocument of(Work work) {
      return new WorkDocument(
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
