package io.vicinal.server.rerank;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.MatchQuery;
import io.vicinal.api.Projection;
import io.vicinal.api.Rerank;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SearchQuery;
import io.vicinal.api.TextQuery;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.error.Invalid;
import io.vicinal.api.internal.model.TextScorer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** Scores and orders the candidates of one search. A hit that is in no group is a group of one. */
final class Reranking {

  /** A candidate with its score. The record has only the fields that the caller asked for. */
  record Scored<T>(T hit, VectorRecord record, float score) {}

  /**
   * The hits of a group, the best first.
   *
   * @param place that of the group among the candidates
   */
  record Group<T>(int place, List<Scored<T>> hits) {
    float score() {
      return hits.get(0).score();
    }
  }

  private final Rerank rerank;
  private final TextScorer model;
  private final String query;
  private final Projection wanted;
  private final Set<String> returned;

  /** Refuses a field that has no texts, and a search that does not say what to score against. */
  Reranking(
      Rerank rerank,
      TextScorer model,
      List<? extends SearchQuery> queries,
      CollectionSchema schema,
      Projection wanted) {
    Attribute field = schema.attribute(rerank.field());
    if (field.type() != ScalarType.STRING && !(field.type() instanceof AttributeType.Text)) {
      throw Invalid.argument(
          "field '%s' of rerank has the type %s; expected a string column"
              .formatted(field.name(), field.type()));
    }
    this.rerank = rerank;
    this.model = model;
    this.query = rerank.query().orElseGet(() -> textOf(queries));
    this.wanted = wanted;
    this.returned = wanted.allFields(schema);
  }

  /** A stream of searches stands in for a missing text or vector with a blank text. */
  private static String textOf(List<? extends SearchQuery> queries) {
    Set<String> texts = new HashSet<>();
    for (SearchQuery each : queries) {
      if (each instanceof MatchQuery match) {
        texts.add(match.text());
      } else if (each instanceof TextQuery text) {
        texts.add(text.text());
      }
    }
    List<String> worded = texts.stream().filter(text -> !text.isBlank()).toList();
    if (texts.isEmpty() || worded.size() > 1) {
      throw Invalid.argument(
          "rerank has no 'query', and the search has %s; add the text to score the hits against"
              .formatted(texts.isEmpty() ? "no text" : worded.size() + " different texts"));
    }
    return worded.isEmpty() ? "" : worded.get(0);
  }

  /** The fields that the candidates must have. */
  Projection projection() {
    return returned.contains(rerank.field())
        ? wanted
        : new Projection(
            Projection.Kind.NAMED,
            Stream.concat(wanted.names().stream(), Stream.of(rerank.field())).toList());
  }

  /** The k best groups after an offset. */
  <T> List<Group<T>> page(
      List<List<T>> groups, Function<T, VectorRecord> recordOf, int offset, int k) {
    List<String> texts =
        groups.stream()
            .flatMap(List::stream)
            .map(hit -> Objects.toString(recordOf.apply(hit).attributes().get(rerank.field()), ""))
            .toList();
    float[] scores = model.score(query, texts);
    float least = rerank.minScore().orElse(Float.NEGATIVE_INFINITY);
    List<Group<T>> ranking = new ArrayList<>();
    int next = 0;
    for (int place = 0; place < groups.size(); place++) {
      List<Scored<T>> hits = new ArrayList<>();
      for (T hit : groups.get(place)) {
        hits.add(new Scored<>(hit, recordOf.apply(hit).only(returned), scores[next++]));
      }
      hits.removeIf(hit -> hit.score() < least);
      hits.sort(Comparator.comparingDouble(hit -> -hit.score()));
      if (!hits.isEmpty()) {
        ranking.add(new Group<>(place, hits));
      }
    }
    ranking.sort(Comparator.comparingDouble(group -> -group.score()));
    return ranking.stream().skip(offset).limit(k).toList();
  }
}
