package io.vicinal.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.FacetRequest;
import io.vicinal.api.FacetResult.ValueCount;
import io.vicinal.api.FusedBranch;
import io.vicinal.api.FusedRequest;
import io.vicinal.api.Highlight;
import io.vicinal.api.IdType;
import io.vicinal.api.IndexType;
import io.vicinal.api.MatchQuery;
import io.vicinal.api.Metric;
import io.vicinal.api.Neighbor;
import io.vicinal.api.OffsetUnit;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.TextAnalyzer;
import io.vicinal.api.TextField;
import io.vicinal.api.TextNormalization;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.api.internal.schema.SchemaRef;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.encryption.Encryption;
import io.vicinal.core.encryption.TestKeys;
import io.vicinal.core.text.LuceneOracle;
import io.vicinal.core.text.RandomTexts;
import io.vicinal.testkit.FullRunSource;
import io.vicinal.testkit.Sample;
import io.vicinal.testkit.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Collections with a text index. */
class TextCollectionTest {
  private static final TextField BODY = TextField.of("body", TextAnalyzer.ENGLISH);
  private static final CollectionSchema PLAIN =
      new CollectionSchema(
          IdType.INT64,
          List.of(VectorField.of("v", 2, Metric.EUCLIDEAN).with(IndexType.IVF)),
          List.of(
              new Attribute("shelf", ScalarType.INT64), new Attribute("body", ScalarType.STRING)));

  private final Path folder;
  private final SplittableRandom random = Seed.ofRun().random();
  private final RandomTexts texts = new RandomTexts(random);
  private final Map<Long, String> live = new HashMap<>();

  TextCollectionTest(@TempDir Path folder) {
    this.folder = folder;
  }

  private static VectorRecord note(long id, @Nullable String body) {
    return new VectorRecord(
        RecordId.of(id),
        Map.of("v", DenseVector.of((float) id, 0)),
        body == null ? Map.of("shelf", id % 7) : Map.of("shelf", id % 7, "body", body));
  }

  private static long id(Neighbor hit) {
    return ((RecordId.Int64) hit.record().id()).value();
  }

  private static List<Long> find(VectorCollection notes, String field, MatchQuery query) {
    return notes.search(SearchRequest.nearest(field, query, 10)).neighbors().stream()
        .map(TextCollectionTest::id)
        .toList();
  }

  /** Writes so many random ids, of which some exist, and deletes a few. */
  private void churn(VectorCollection notes, int count) {
    List<VectorRecord> records = new ArrayList<>();
    for (long id : random.longs(count, 0, 20_000).distinct().toArray()) {
      String body = id % 50 == 0 ? null : texts.text();
      live.compute(id, (same, before) -> body);
      records.add(note(id, body));
    }
    notes.upsert(records);
    List<Long> deleted = random.longs(1 + count / 10, 0, 20_000).boxed().toList();
    deleted.forEach(live::remove);
    notes.delete(deleted.stream().map(RecordId::of).toList());
  }

  private void assertScoresAsLucene(VectorCollection notes, TextField field) throws IOException {
    LuceneOracle lucene = new LuceneOracle(live, field);
    for (int trial = 0; trial < Sample.of(12, 40); trial++) {
      MatchQuery query = texts.query();
      SearchRequest request = SearchRequest.nearest(field.name(), query, trial % 5 == 0 ? 300 : 5);
      Map<Long, Float> expected = lucene.scores(query);
      assertFiltersAsLucene(notes, field, query, expected.keySet());
      if (trial % 3 == 0) {
        request = request.where(FilterParser.parse("shelf = 3"));
        expected.keySet().removeIf(id -> id % 7 != 3);
      }
      List<Float> best =
          expected.values().stream().sorted(Comparator.reverseOrder()).limit(request.k()).toList();

      List<Neighbor> found = notes.search(request).neighbors();

      assertThat(found).as("%s, %s", query, Seed.ofRun()).hasSameSizeAs(best);
      for (int rank = 0; rank < best.size(); rank++) {
        assertThat(-found.get(rank).distance())
            .as("%s at rank %d, %s", query, rank, Seed.ofRun())
            .isCloseTo(best.get(rank), withinPercentage(1e-3))
            .isCloseTo(expected.get(id(found.get(rank))), withinPercentage(1e-3));
      }
    }
  }

  private void assertFiltersAsLucene(
      VectorCollection notes, TextField field, MatchQuery query, Set<Long> matches) {
    String match = "%s MATCH %s '%s'".formatted(field.name(), query.operator(), query.text());
    // The map of live records has none whose text is null.
    Map<String, Predicate<Long>> filters =
        Map.of(
            match,
            matches::contains,
            "NOT " + match,
            id -> live.containsKey(id) && !matches.contains(id),
            "(" + match + ") IS NOT TRUE",
            id -> !matches.contains(id),
            "(" + match + ") IS NOT FALSE",
            id -> !live.containsKey(id) || matches.contains(id),
            "shelf = 3 AND " + match,
            id -> id % 7 == 3 && matches.contains(id),
            "shelf = 3 OR " + match,
            id -> id % 7 == 3 || matches.contains(id));
    String sql = filters.keySet().stream().sorted().toList().get(random.nextInt(filters.size()));
    assertThat(scan(notes, ScanRequest.ALL.where(FilterParser.parse(sql))))
        .as("%s, %s", sql, Seed.ofRun())
        .isEqualTo(scan(notes, ScanRequest.ALL).stream().filter(filters.get(sql)).toList());
  }

  private static List<Long> scan(VectorCollection notes, ScanRequest request) {
    List<Long> ids = new ArrayList<>();
    try (RecordCursor records = notes.scan(request.returning(Projection.ID_ONLY))) {
      records.forEachRemaining(record -> ids.add(((RecordId.Int64) record.id()).value()));
    }
    return ids.stream().sorted().toList();
  }

  private long termFiles() throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      return files.filter(file -> file.toString().endsWith(".terms")).count();
    }
  }

  @ParameterizedTest
  @CsvSource("true, 0.4, 1")
  @FullRunSource({"false, 1.2, 0.75", "false, 0, 0"})
  void scoresAsAFreshIndexOfLuceneThroughWritesSealsMergesAndARestart(
      boolean encrypted, double k1, double b) throws IOException {
    TextField field = new TextField("body", TextAnalyzer.ENGLISH, k1, b);
    DatabaseOptions options =
        DatabaseOptions.DEFAULT.withEncryption(encrypted ? TestKeys.under(1) : Encryption.NONE);
    try (EmbeddedDatabase database = EmbeddedDatabase.open(folder, options)) {
      EmbeddedCollection notes =
          database.createCollection(CollectionSpec.of("notes", PLAIN.withTextField(field)));
      for (int count : new int[] {3000, 1, 40, 40, 2000}) {
        churn(notes, count);
        find(notes, "body", MatchQuery.of("cat"));
      }
      assertScoresAsLucene(notes, field);
      for (int segment = 0; segment < 8; segment++) {
        notes.flush();
        churn(notes, 900);
      }
      notes.compact();
      assertScoresAsLucene(notes, field);
    }
    try (EmbeddedDatabase database = EmbeddedDatabase.open(folder, options)) {
      assertScoresAsLucene(database.collection("notes"), field);
    }
    assertThat(termFiles()).isPositive();
  }

  @Test
  void indexesAColumnThatHasDataAndFollowsItsNameAndAnalyzer() throws IOException {
    try (EmbeddedDatabase database = EmbeddedDatabase.open(folder, DatabaseOptions.DEFAULT)) {
      EmbeddedCollection notes = database.createCollection(CollectionSpec.of("notes", PLAIN));
      churn(notes, 500);
      notes.flush();
      churn(notes, 100);
      database.updateSchema("notes", List.of(new SchemaChange.Rename("body", "prose")));

      database.alterCollection(
          "notes", schema -> schema.withTextField(TextField.of("prose", TextAnalyzer.WHITESPACE)));
      assertThat(find(database.collection("notes"), "prose", MatchQuery.of("Cats"))).hasSize(10);
      assertThat(find(database.collection("notes"), "prose", MatchQuery.of("cats"))).isEmpty();
      database.collection("notes").compact();
      assertThat(termFiles()).isPositive();

      database.alterCollection("notes", schema -> schema.withTextField(BODY.named("prose")));
      database.updateSchema("notes", List.of(new SchemaChange.Rename("prose", "words")));
      assertScoresAsLucene(database.collection("notes"), BODY.named("words"));
      database.collection("notes").compact();
      assertScoresAsLucene(database.collection("notes"), BODY.named("words"));

      database.updateSchema(
          "notes",
          List.of(
              new SchemaChange.Drop("words"),
              new SchemaChange.Add(new Attribute("words", ScalarType.STRING))));
      assertThat(database.collection("notes").schema().layout().properties()).isEmpty();
      database.alterCollection("notes", schema -> schema.withTextField(BODY.named("words")));
      assertThat(find(database.collection("notes"), "words", MatchQuery.of("cat"))).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource("true")
  @FullRunSource("false")
  void takesEmptyAndHugeTextsAndQueriesThatLookLikeSyntax(boolean sealed) {
    try (EmbeddedDatabase database = EmbeddedDatabase.open(folder, DatabaseOptions.DEFAULT)) {
      EmbeddedCollection notes =
          database.createCollection(CollectionSpec.of("notes", PLAIN.withTextField(BODY)));
      assertThat(find(notes, "body", MatchQuery.of("cat"))).isEmpty();
      notes.upsert(
          List.of(
              note(1, ""),
              note(2, "to be or not to be"),
              note(3, "whale ".repeat(1_700_000) + "harpoon"),
              note(4, "z".repeat(100_000)),
              note(6, "dogs near cats"),
              note(5, "dogs near cats")));
      if (sealed) {
        notes.flush();
      }

      assertThat(find(notes, "body", MatchQuery.of(""))).isEmpty();
      assertThat(find(notes, "body", MatchQuery.of("to be"))).isEmpty();
      assertThat(find(notes, "body", new MatchQuery("whale harpoon", MatchQuery.Operator.PHRASE)))
          .containsExactly(3L);
      assertThat(highlights(notes, new MatchQuery("whale harpoon", MatchQuery.Operator.PHRASE)))
          .containsExactly(new Highlight(10_199_994, 10_200_007));
      assertThat(highlights(notes, MatchQuery.of("whale"))).hasSize(Highlight.MAX_PER_TEXT);
      assertThat(find(notes, "body", MatchQuery.of("z".repeat(300)))).containsExactly(4L);
      assertThat(find(notes, "body", MatchQuery.of("-dog* AND (\"cat"))).containsExactly(5L, 6L);
      assertThatThrownBy(() -> find(notes, "body", MatchQuery.of("x ".repeat(5000))))
          .hasMessageContainingAll("5000 tokens", "4096");
    }
  }

  private static List<Highlight> highlights(VectorCollection notes, MatchQuery query) {
    Neighbor best =
        notes.search(SearchRequest.nearest("body", query.highlighted(), 1)).neighbors().get(0);
    assertThat(best.record().attributes()).isEmpty();
    assertThat(best.highlights()).containsOnlyKeys("body");
    return best.highlights().getOrDefault("body", List.of());
  }

  @Test
  void aMatchFilterFollowsTheAnalyzerInSearchesCountsAndWrites() {
    try (EmbeddedDatabase database = EmbeddedDatabase.open(folder, DatabaseOptions.DEFAULT)) {
      EmbeddedCollection english =
          database.createCollection(CollectionSpec.of("notes", PLAIN.withTextField(BODY)));
      // So many match that searches keep them in the cache.
      english.upsert(
          LongStream.range(0, 600).mapToObj(id -> note(id, id < 300 ? "Cats" : "cat")).toList());
      english.flush();
      Filter cat = FilterParser.parse("body MATCH 'cat'");
      SearchRequest first = SearchRequest.nearest("v", DenseVector.of(0, 0), 1).where(cat);
      assertThat(id(english.search(first).neighbors().get(0))).isZero();

      setProperty(database, "text.body.analyzer", "whitespace");
      VectorCollection notes = database.collection("notes");

      assertThat(id(notes.search(first).neighbors().get(0))).isEqualTo(300);
      assertThat(notes.count(Optional.of(cat))).isEqualTo(300);
      assertThat(english.facets(FacetRequest.of("body").where(cat)).facets().get(0).values())
          .containsExactly(new ValueCount("Cats", 300), new ValueCount("cat", 300));
      assertThat(notes.facets(FacetRequest.of("body").where(cat)).facets().get(0).values())
          .containsExactly(new ValueCount("cat", 300));
      assertThat(notes.deleteWhere(cat).deleted()).isEqualTo(300);
      assertThatThrownBy(() -> english.deleteWhere(cat)).hasMessageContaining("Cannot write by");
    }
    try (EmbeddedDatabase database = EmbeddedDatabase.open(folder, DatabaseOptions.DEFAULT)) {
      assertThat(scan(database.collection("notes"), ScanRequest.ALL)).hasSize(300).endsWith(299L);
    }
  }

  @Test
  void aHybridSearchHighlightsWhatAnyBranchMatchesInEveryHit() {
    try (EmbeddedDatabase database = EmbeddedDatabase.open(folder, DatabaseOptions.DEFAULT)) {
      EmbeddedCollection notes =
          database.createCollection(CollectionSpec.of("notes", PLAIN.withTextField(BODY)));
      notes.upsert(List.of(note(1, "cat cat"), note(2, "big dog, red cat"), note(3, null)));
      FusedBranch cats = FusedBranch.of("body", MatchQuery.of("cats").highlighted(), 1);
      MatchQuery phrase = new MatchQuery("red cats", MatchQuery.Operator.PHRASE);
      FusedRequest request =
          FusedRequest.of(
              3,
              cats,
              cats.withQuery(phrase.highlighted()),
              cats.withQuery(MatchQuery.of("dog")),
              FusedBranch.of("v", DenseVector.of(3, 0), 1));

      assertThat(notes.searchFused(request).neighbors())
          .extracting(hit -> hit.highlights().get("body"))
          .containsExactly(
              List.of(new Highlight(9, 16)),
              List.of(new Highlight(0, 3), new Highlight(4, 7)),
              List.of());
      assertThatThrownBy(
              () -> FusedRequest.of(1, cats, cats.withQuery(phrase.highlighted(OffsetUnit.UTF8))))
          .hasMessageContaining("[UTF16, UTF8]");
      assertThatThrownBy(() -> FusedRequest.ofText(notes.schema(), phrase, 1))
          .hasMessageContainingAll("no vector field with a model", "embedding.FIELD.model");
    }
  }

  @Test
  void pagesGroupsAndFusesItsHits() {
    try (EmbeddedDatabase database = EmbeddedDatabase.open(folder, DatabaseOptions.DEFAULT)) {
      EmbeddedCollection notes =
          database.createCollection(CollectionSpec.of("notes", PLAIN.withTextField(BODY)));
      notes.upsert(
          List.of(note(1, "cat cat"), note(8, "cat dog"), note(2, "cat dog bird"), note(3, "dog")));
      SearchRequest cats = SearchRequest.nearest("body", MatchQuery.of("cats"), 2);

      assertThat(notes.search(cats.offset(1)).neighbors())
          .extracting(TextCollectionTest::id)
          .containsExactly(8L, 2L);
      assertThat(notes.search(cats.groupBy("shelf", 1)).groups())
          .extracting(group -> id(group.neighbors().get(0)))
          .containsExactly(1L, 2L);
      FusedRequest hybrid =
          FusedRequest.of(
              1,
              FusedBranch.of("body", MatchQuery.of("cats"), 3),
              FusedBranch.of("v", DenseVector.of(3, 0), 2));
      assertThat(notes.searchFused(hybrid).neighbors().get(0).record().id())
          .isEqualTo(RecordId.of(2));
      assertThatThrownBy(() -> notes.search(cats.mmr(0.5, 5)))
          .hasMessageContaining("mmr in text field 'body'");
    }
  }

  @Test
  void aNewIndexNormalizesAndIsBuiltAgainForAnotherNormalization() {
    String text = "The conﬁguration of Mu\u0308ller";
    try (EmbeddedDatabase database = EmbeddedDatabase.open(folder, DatabaseOptions.DEFAULT)) {
      EmbeddedCollection notes =
          database.createCollection(CollectionSpec.of("notes", PLAIN.withTextField(BODY)));
      notes.upsert(List.of(note(1, text)));
      notes.flush();
      notes.upsert(List.of(note(2, text), note(3, "Muller")));
    }
    try (EmbeddedDatabase database = EmbeddedDatabase.open(folder, DatabaseOptions.DEFAULT)) {
      MatchQuery query = new MatchQuery("Müller configuration", MatchQuery.Operator.ALL);
      assertThat(find(database.collection("notes"), "body", query)).containsExactly(1L, 2L);
      assertThat(highlights(database.collection("notes"), query))
          .containsExactly(new Highlight(4, 16), new Highlight(20, 27));
      assertThat(matching(database, "müller")).containsExactly(1L, 2L);

      setProperty(database, "text.body.normalization", "unaccent");
      assertThat(matching(database, "müller")).containsExactly(1L, 2L, 3L);
      setProperty(database, "text.body.normalization", "none");
      assertThat(matching(database, "müller")).isEmpty();
      setProperty(database, "text.body.normalization", "nfc");
      assertThatThrownBy(() -> matching(database, "müller"))
          .hasMessageContainingAll("'body'", "'nfc'", "none, unicode or unaccent");
    }
  }

  @Test
  void aProgramThatKnowsNoNormalizationCanSendItsSchemaAgain() {
    CollectionSchema own = PLAIN.withTextField(BODY);
    CollectionSchema wider = own.withAttributes(List.of(new Attribute("year", ScalarType.INT64)));
    try (EmbeddedDatabase database = EmbeddedDatabase.open(folder, DatabaseOptions.DEFAULT)) {
      database.createCollection(CollectionSpec.of("notes", own));

      assertThat(database.alterCollection("notes", own).schemaId()).isZero();
      assertThat(database.alterCollection("notes", wider).schema().textField("body"))
          .isEqualTo(BODY.with(TextNormalization.UNICODE));
    }
  }

  /** The ids that a filter selects, which must be those that a search finds. */
  private static List<Long> matching(VectorDatabase database, String word) {
    VectorCollection notes = database.collection("notes");
    List<Long> ids =
        scan(notes, ScanRequest.ALL.where(FilterParser.parse("body MATCH '" + word + "'")));
    assertThat(find(notes, "body", MatchQuery.of(word))).hasSameElementsAs(ids);
    return ids;
  }

  @Test
  void saysWhyAColumnCannotBeMatched() {
    try (EmbeddedDatabase database = EmbeddedDatabase.open(folder, DatabaseOptions.DEFAULT)) {
      database.createCollection(CollectionSpec.of("notes", PLAIN)).upsert(List.of(note(1, "cat")));
      Function<String, Throwable> failure =
          field ->
              catchThrowable(() -> find(database.collection("notes"), field, MatchQuery.of("cat")));

      assertThat(failure.apply("body"))
          .hasMessageContainingAll("no text index", "text.body.analyzer");
      assertThat(failure.apply("shelf")).hasMessageContainingAll("'shelf'", "[body]");
      setProperty(database, "text.Body.analyzer", "english");
      assertThat(failure.apply("body")).hasMessageContaining("[text.Body.analyzer] have no effect");
      setProperty(database, "text.body.analyzer", "englsh");
      database.collection("notes").flush();
      assertThat(failure.apply("body")).hasMessageContainingAll("'englsh'", "english");
      setProperty(database, "text.body.analyzer", "english");
      setProperty(database, "text.body.b", "7");
      assertThat(failure.apply("body")).hasMessageContainingAll("text.body.*", "b 7.0", "0..1");
    }
  }

  @Test
  void aSnapshotShowsALaterColumnWithItsIndex() {
    SchemaVersion first = SchemaVersion.first(PLAIN);
    SchemaVersion later =
        first.after(
            List.of(
                new SchemaChange.Drop("shelf"),
                new SchemaChange.Add(new Attribute("title", ScalarType.STRING)),
                new SchemaChange.SetProperty("text.title.analyzer", Optional.of("english"))));

    SchemaVersion extended = SchemaHistory.of(PLAIN).with(later).version(new SchemaRef(0, 1));

    assertThat(extended.schema().textField("title")).isEqualTo(BODY.named("title"));
  }

  @Test
  void aSnapshotKeepsItsAnalyzer() {
    try (EmbeddedDatabase database = EmbeddedDatabase.open(folder, DatabaseOptions.DEFAULT)) {
      EmbeddedCollection notes =
          database.createCollection(CollectionSpec.of("notes", PLAIN.withTextField(BODY)));
      notes.upsert(List.of(note(1, "Whales")));
      notes.createSnapshot("english", Optional.empty());

      setProperty(database, "text.body.analyzer", "whitespace");

      assertThat(find(database.collection("notes"), "body", MatchQuery.of("whale"))).isEmpty();
      assertThat(find(database.collection("notes@english"), "body", MatchQuery.of("whale")))
          .containsExactly(1L);
    }
  }

  private static void setProperty(VectorDatabase database, String name, String value) {
    database.updateSchema("notes", List.of(new SchemaChange.SetProperty(name, Optional.of(value))));
  }
}
