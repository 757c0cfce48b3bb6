package io.vicinal.cluster.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.FusedBranch;
import io.vicinal.api.FusedRequest;
import io.vicinal.api.MatchQuery;
import io.vicinal.api.ReadLevel;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.SearchMode;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.TextAnalyzer;
import io.vicinal.api.TextField;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.TestCluster;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.core.text.RandomTexts;
import io.vicinal.testkit.Seed;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Searches texts on shards of which each node has only some. */
@Tag("slow") // RemoteSearchTest also scores texts by the statistics of all shards.
class TextSearchIT {
  private static final CollectionSchema SCHEMA =
      Points.SCHEMA
          .withAttributes(List.of(new Attribute("body", ScalarType.STRING)))
          .withTextField(TextField.of("body", TextAnalyzer.ENGLISH));
  private static final ReadOptions LATEST = ReadOptions.of(ReadLevel.LINEARIZABLE);

  private final RandomTexts texts = new RandomTexts(Seed.ofRun().random());

  private VectorRecord note(long id) {
    return Points.point(id).withAttributes(Map.of("n", id % 9, "body", texts.text()));
  }

  /** The last word is unfinished, and has fewer completions than a shard proposes. */
  private static MatchQuery withVariants(MatchQuery query) {
    boolean isFuzzy = query.operator() != MatchQuery.Operator.PHRASE;
    String text = (isFuzzy ? "Uberfuhrung" : "cat") + " internationalw1";
    return new MatchQuery(text, query.operator(), query.highlight(), true, isFuzzy);
  }

  private static void assertRanksATenantAsIfItWereAlone(TestCluster cluster, List<String> nodes) {
    cluster
        .node("a")
        .updateSchema(
            "eight",
            List.of(
                new SchemaChange.SetProperty("text.body.statistics", Optional.of("partition"))));
    VectorCollection alone = cluster.node("a").createCollection(CollectionSpec.of("alone", SCHEMA));
    alone.upsert(
        Points.all(cluster.node("a").collection("eight")).values().stream()
            .filter(record -> Objects.equals(record.attributes().get("n"), 4L))
            .toList());
    SearchRequest request = SearchRequest.nearest("body", MatchQuery.of("x w1").withPrefix(), 20);
    for (String node : nodes) {
      SearchResult found =
          cluster
              .node(node)
              .collection("eight")
              .reading(LATEST)
              .search(request.where(FilterParser.parse("n = 4")));

      assertThat(found.neighbors()).hasSize(20).isEqualTo(alone.search(request).neighbors());
    }
  }

  @Test
  void eightShardsAfterUpdatesAndDeletesRankAsOneFreshShard(@TempDir Path folder) {
    List<String> nodes = List.of("a", "b", "c", "d");
    try (TestCluster cluster = new TestCluster(folder, ShardedOptions.DEFAULT, 3, nodes)) {
      VectorCollection eight =
          cluster
              .node("a")
              .createCollection(new CollectionSpec("eight", SCHEMA.withPartitionKey("n"), 8));
      eight.upsert(LongStream.range(0, 900).mapToObj(this::note).toList());
      eight.flush();
      eight.upsert(LongStream.range(700, 1100).mapToObj(this::note).toList());
      eight.delete(LongStream.range(0, 100).mapToObj(id -> RecordId.of(11 * id)).toList());
      VectorCollection one = cluster.node("a").createCollection(CollectionSpec.of("one", SCHEMA));
      one.upsert(List.copyOf(Points.all(eight).values()));

      for (int trial = 0; trial < 40; trial++) {
        VectorCollection asked =
            cluster.node(nodes.get(trial % 4)).collection("eight").reading(LATEST);
        MatchQuery query = trial % 2 == 0 ? texts.query() : texts.query().highlighted();
        query = trial % 5 == 1 ? withVariants(query) : query;
        SearchRequest request = SearchRequest.nearest("body", query, 20);
        request = trial % 3 == 0 ? request.where(FilterParser.parse("n = 4")) : request;
        request = trial % 7 == 0 ? request.where(FilterParser.parse("body MATCH 'x'")) : request;
        FusedRequest hybrid =
            FusedRequest.of(
                    5,
                    FusedBranch.of("body", query, 10),
                    FusedBranch.of("v", DenseVector.of(trial, 0), 10),
                    FusedBranch.of("body", texts.query(), 10))
                .in(SearchMode.EXACT);

        assertThat(asked.search(request).neighbors())
            .as("%s", request)
            .isEqualTo(one.search(request).neighbors());
        assertThat(asked.searchFused(hybrid).neighbors())
            .isEqualTo(one.searchFused(hybrid).neighbors());
      }
      assertThat(one.search(SearchRequest.nearest("body", MatchQuery.of("cat"), 20)).neighbors())
          .hasSize(20);
      assertRanksATenantAsIfItWereAlone(cluster, nodes);
      Filter cats = FilterParser.parse("body MATCH 'ｃａｔｓ'");
      assertThat(one.count(Optional.of(cats))).as("in full-width letters").isPositive();
      assertThat(eight.deleteWhere(cats).deleted()).isEqualTo(one.count(Optional.of(cats)));
    }
  }
}
