package io.vicinal.core.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.IdType;
import io.vicinal.api.MatchQuery;
import io.vicinal.api.MatchQuery.Operator;
import io.vicinal.api.Metric;
import io.vicinal.api.Neighbor;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.TextAnalyzer;
import io.vicinal.api.TextField;
import io.vicinal.api.TextNormalization;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.filter.FieldReference;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.api.internal.rules.TextAnalysis;
import io.vicinal.core.DatabaseOptions;
import io.vicinal.core.EmbeddedCollection;
import io.vicinal.core.EmbeddedDatabase;
import io.vicinal.core.analysis.Tokens;
import io.vicinal.core.analysis.Tokens.Token;
import io.vicinal.testkit.Sample;
import io.vicinal.testkit.Seed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Prefix and fuzzy queries, and the statistics of partitions. */
class VariantSearchTest {
  /** Letters of one to four bytes, so few that most words have near ones. */
  private static final List<String> LETTERS = List.of("a", "b", "é", "ก", "𐐨");

  private final SplittableRandom random = Seed.ofRun().random();
  private final List<String> vocabulary = Stream.generate(this::newWord).limit(3000).toList();
  private final Map<Long, String> live = new HashMap<>();
  private final EmbeddedDatabase database;

  VariantSearchTest(@TempDir Path folder) {
    database = EmbeddedDatabase.open(folder, DatabaseOptions.DEFAULT);
  }

  @AfterEach
  void close() {
    database.close();
  }

  private String newWord() {
    return Stream.generate(() -> LETTERS.get(random.nextInt(LETTERS.size())))
        .limit(random.nextInt(2, 10))
        .collect(Collectors.joining());
  }

  private String word() {
    return vocabulary.get((int) Math.exp(random.nextDouble(Math.log(vocabulary.size()))) - 1);
  }

  private EmbeddedCollection create(TextAnalyzer analyzer) {
    return create(TextField.of("body", analyzer));
  }

  private EmbeddedCollection create(TextField index) {
    CollectionSchema schema =
        new CollectionSchema(
                IdType.INT64,
                List.of(VectorField.of("v", 1, Metric.EUCLIDEAN).asNullable()),
                List.of(
                    new Attribute("shelf", ScalarType.INT64),
                    new Attribute("body", ScalarType.STRING)))
            .withPartitionKey("shelf")
            .withTextField(index);
    return database.createCollection(CollectionSpec.of("notes", schema));
  }

  private static VectorRecord note(long id, String body) {
    return new VectorRecord(RecordId.of(id), Map.of(), Map.of("shelf", id % 7, "body", body));
  }

  private EmbeddedCollection create(TextAnalyzer analyzer, String... texts) {
    EmbeddedCollection notes = create(analyzer);
    notes.upsert(IntStream.range(0, texts.length).mapToObj(id -> note(id, texts[id])).toList());
    return notes;
  }

  /** A sealed segment of two windows and a growing one, both with deleted rows. */
  private EmbeddedCollection createRandom() {
    EmbeddedCollection notes = create(TextAnalyzer.WHITESPACE);
    for (int count : new int[] {20_000, 1000}) {
      notes.flush();
      List<VectorRecord> records = new ArrayList<>();
      for (long id : random.longs(count, 0, 20_000).distinct().toArray()) {
        live.put(
            id,
            Stream.generate(this::word).limit(random.nextInt(12)).collect(Collectors.joining(" ")));
        records.add(note(id, live.get(id)));
      }
      notes.upsert(records);
    }
    List<Long> deleted = random.longs(500, 0, 20_000).boxed().toList();
    deleted.forEach(live::remove);
    notes.delete(deleted.stream().map(RecordId::of).toList());
    return notes;
  }

  private MatchQuery randomQuery() {
    Operator operator = List.of(Operator.values()).get(random.nextInt(3));
    List<String> words =
        Stream.generate(() -> random.nextInt(4) == 0 ? newWord() : word())
            .distinct()
            .limit(random.nextInt(1, operator == Operator.ANY ? 8 : 4))
            .collect(Collectors.toCollection(ArrayList::new));
    boolean isFuzzy = operator != Operator.PHRASE && random.nextInt(3) > 0;
    boolean isUnfinished = !isFuzzy || random.nextBoolean();
    if (isUnfinished) {
      int[] last =
          words.remove(words.size() - 1).codePoints().limit(random.nextInt(2, 6)).toArray();
      words.add(new String(last, 0, last.length));
    }
    return new MatchQuery(
        String.join(" ", words), operator, Optional.empty(), isUnfinished, isFuzzy);
  }

  private static long id(Neighbor hit) {
    return ((RecordId.Int64) hit.record().id()).value();
  }

  private static void assertBest(
      VectorCollection notes, SearchRequest request, Map<Long, Float> expected) {
    List<Float> best =
        expected.values().stream().sorted(Comparator.reverseOrder()).limit(request.k()).toList();
    List<Neighbor> found = notes.search(request).neighbors();
    assertThat(found).as("%s, %s", request, Seed.ofRun()).hasSameSizeAs(best);
    for (int rank = 0; rank < best.size(); rank++) {
      assertThat(-found.get(rank).distance())
          .as("%s at rank %d, %s", request, rank, Seed.ofRun())
          .isCloseTo(best.get(rank), withinPercentage(1e-2))
          .isCloseTo(expected.get(id(found.get(rank))), withinPercentage(1e-2));
      assertThat(found.get(rank).highlights().get("body")).isNotEmpty();
    }
  }

  @Test
  void scoresAsLuceneDoesWithTheBestVariantOfEachWord() throws IOException {
    EmbeddedCollection notes = createRandom();
    VariantOracle lucene = new VariantOracle(live);
    for (int trial = 0; trial < Sample.of(40, 1000); trial++) {
      MatchQuery query = randomQuery();
      SearchRequest request =
          SearchRequest.nearest("body", query.highlighted(), trial % 5 == 0 ? 300 : 5);
      Map<Long, Float> expected = lucene.scores(query);
      if (trial % 3 == 0) {
        request = request.where(FilterParser.parse("shelf = 3"));
        expected.keySet().removeIf(id -> id % 7 != 3);
      }
      assertBest(notes, request, expected);
    }
  }

  private VectorCollection countingBy(String scope) {
    database.updateSchema(
        "notes", List.of(new SchemaChange.SetProperty("text.body.statistics", Optional.of(scope))));
    return database.collection("notes");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "shelf = 3 AND id < 9000 | 3",
        "(shelf = 3 AND id < 9000) OR (id < 9000 AND shelf IN (1, 5)) | 135",
        "shelf >= 0 AND id < 9000 | 0123456"
      })
  void scoresAsAnIndexOfTheNamedPartitionsAlone(String filter, String shelves) throws IOException {
    createRandom();
    VectorCollection notes = countingBy("partition");
    live.keySet().removeIf(id -> !shelves.contains(Long.toString(id % 7)));
    VariantOracle lucene = new VariantOracle(live);
    for (int trial = 0; trial < Sample.of(6, 20); trial++) {
      MatchQuery query = trial % 2 == 0 ? randomQuery() : MatchQuery.of(word() + " " + word());
      Map<Long, Float> expected = lucene.scores(query);
      expected.keySet().removeIf(id -> id >= 9000);
      assertBest(
          notes,
          SearchRequest.nearest("body", query.highlighted(), 20).where(FilterParser.parse(filter)),
          expected);
    }
  }

  @Test
  void refusesAnUnknownScopeOfStatistics() {
    create(TextAnalyzer.STANDARD, "whale");

    assertThatThrownBy(() -> marked(countingBy("tenant"), MatchQuery.of("whale")))
        .hasMessageContainingAll("text.body.statistics", "'tenant'", "'partition'");
  }

  /** The highlighted words of each hit. */
  private static List<String> marked(VectorCollection notes, MatchQuery query) {
    SearchRequest request =
        SearchRequest.nearest("body", query.highlighted(), 1000).returning(Projection.of("body"));
    return notes.search(request).neighbors().stream()
        .map(hit ->
            hit.highlights().getOrDefault("body", List.of()).stream()
                .map(range ->
                    String.valueOf(hit.record().attributes().get("body"))
                        .substring(range.start(), range.end()))
                .collect(Collectors.joining("+")))
        .toList();
  }

  @ParameterizedTest
  @CsvSource({
    "ENGLISH, Running",
    "ENGLISH, generalizations",
    "ENGLISH, happiness",
    "ENGLISH, theories",
    "ENGLISH, making",
    "ENGLISH, studying",
    "ENGLISH, using",
    "ENGLISH, relativity",
    "TURKISH, evlerimizden",
    "FINNISH, taloissamme",
    "INDONESIAN, membacakan",
    "STANDARD, コンピュータ",
    "ENGLISH, conﬁguration",
    "GERMAN, Überführungen",
    "FRENCH, développement",
    "FRENCH, communications",
    "SPANISH, económicos",
    "RUSSIAN, исследования",
    "STANDARD, O’Brien"
  })
  void findsAWordAfterEachOfItsLetters(TextAnalyzer analyzer, String word) {
    EmbeddedCollection notes = create(analyzer, "zebra " + word, "zebra");

    for (int typed = 1; typed <= word.length(); typed++) {
      MatchQuery query = MatchQuery.of(word.substring(0, typed)).withPrefix();
      assertThat(marked(notes, query)).as(query.text()).containsExactly(word);
    }
  }

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"BIGRAM", "TRIGRAM"})
  void everyAnalyzerOfWordsCompletesTheLastOne(TextAnalyzer analyzer) {
    EmbeddedCollection notes = create(analyzer, "kmpstrn");

    assertThat(marked(notes, MatchQuery.of("kmp").withPrefix())).containsExactly("kmpstrn");
    assertThat(marked(notes, MatchQuery.of("kmp ").withPrefix())).isEmpty();
    assertThat(marked(notes, MatchQuery.of("kmp zrt").withPrefix())).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"regulations", "whale", "whales", "table", "house"})
  void findsAWordWithAnyOneEditThoughThatChangesItsStem(String word) {
    EmbeddedCollection notes = create(TextAnalyzer.ENGLISH, "strict " + word, "strict laws");

    for (int at = 0; at < word.length() - 1; at++) {
      String before = word.substring(0, at);
      for (String typed :
          List.of(
              before + word.substring(at + 1),
              before + "x" + word.substring(at),
              before + "x" + word.substring(at + 1),
              before + word.charAt(at + 1) + word.charAt(at) + word.substring(at + 2))) {
        MatchQuery query = new MatchQuery("strict " + typed, Operator.ALL).withFuzzy();
        assertThat(marked(notes, query)).as(typed).containsExactly("strict+" + word);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"ENGLISH, historical, histori", "RUSSIAN, описанным, описанн"})
  void completesAWordThoughItsBeginningHasAStemOfItsOwn(
      TextAnalyzer analyzer, String word, String typed) {
    EmbeddedCollection notes = create(analyzer, word, typed);

    assertThat(marked(notes, MatchQuery.of(typed).withPrefix()))
        .containsExactlyInAnyOrder(typed, word);
  }

  @Test
  void findsExactlyTheWordsThatBeginWithAPrefixOrHaveItsStem() {
    String[] words =
        ("related relativity relative rely relied real reality really car cart carting care caring"
                + " carpet cat catalog using useful usual user plan planning plane plant planet"
                + " generous general generalization generate university universe unit united")
            .split(" ");
    EmbeddedCollection notes = create(TextAnalyzer.ENGLISH, words);
    notes.flush();
    notes.upsert(List.of(note(0, words[0])));
    TextAnalysis english = new TextAnalysis(TextAnalyzer.ENGLISH, TextNormalization.UNICODE);
    UnaryOperator<String> stem =
        word -> Tokens.of(english, word).stream().map(Token::term).findAny().orElse(word);

    for (String word : words) {
      for (int length = 1; length <= word.length(); length++) {
        String typed = word.substring(0, length);
        assertThat(marked(notes, MatchQuery.of(typed).withPrefix()))
            .as(typed)
            .containsExactlyInAnyOrderElementsOf(
                Stream.of(words)
                    .filter(each ->
                        each.startsWith(typed)
                            || stem.apply(each).startsWith(typed)
                            || stem.apply(each).equals(stem.apply(typed)))
                    .toList());
      }
    }
  }

  @Test
  void findsMoreFormsOfOneStemThanOtherVariants() {
    List<String> forms = new ArrayList<>();
    for (String owner : List.of("", "ım", "ın", "ımız", "ınız")) {
      for (String place : List.of("", "da", "dan", "daki", "la")) {
        List.of("", "dır", "dı", "mış")
            .forEach(verb -> forms.add("kitaplar" + owner + place + verb));
      }
    }
    EmbeddedCollection notes = create(TextAnalyzer.TURKISH, forms.toArray(String[]::new));

    assertThat(marked(notes, MatchQuery.of("kitapl").withPrefix()))
        .containsExactlyInAnyOrderElementsOf(forms);
  }

  @ParameterizedTest
  @CsvSource({"INDONESIAN, membaca, memba", "ARABIC, الكتابات, الكتابا"})
  void completesAWordWhoseBeginningTheStemmerRemoves(
      TextAnalyzer analyzer, String word, String typed) {
    assertThat(marked(create(analyzer, word), MatchQuery.of(typed).withPrefix()))
        .containsExactly(word);
  }

  @Test
  void guessesTheStemOfAPrefixInAnIndexWithoutWholeWords() {
    EmbeddedCollection notes =
        create(TextField.of("body", TextAnalyzer.ENGLISH).with(TextNormalization.NONE));
    notes.upsert(List.of(note(0, "running"), note(1, "making"), note(2, "historical")));

    assertThat(marked(notes, MatchQuery.of("runni").withPrefix())).containsExactly("running");
    assertThat(marked(notes, MatchQuery.of("maki").withPrefix())).containsExactly("making");
    assertThat(marked(notes, MatchQuery.of("histori").withPrefix())).containsExactly("historical");
  }

  @Test
  void findsAShortStemButNoStemThatOnlyResemblesAPartOfAnEnding() {
    EmbeddedCollection notes = create(TextAnalyzer.ENGLISH, "dogs", "funny", "adaptive");

    assertThat(marked(notes, MatchQuery.of("dgos").withFuzzy())).containsExactly("dogs");
    assertThat(marked(notes, MatchQuery.of("adative").withFuzzy())).containsExactly("adaptive");
    assertThat(marked(notes, MatchQuery.of("running").withFuzzy())).isEmpty();
  }

  @Test
  void ranksTheWordAboveItsVariantsAndLeavesCodesAndShortWordsAlone() {
    EmbeddedCollection notes =
        create(
            TextAnalyzer.ENGLISH,
            "carpel x",
            "carpet car",
            "carpet y",
            "car z",
            "2019 cat",
            "rise and fall");

    assertThat(marked(notes, MatchQuery.of("carpet").withFuzzy()))
        .containsExactly("carpet", "carpet", "carpel");
    assertThat(marked(notes, MatchQuery.of("carpet").withPrefix()))
        .containsExactly("carpet", "carpet");
    for (String longer : List.of("20195", "catalog")) {
      assertThat(marked(notes, MatchQuery.of(longer).withPrefix().withFuzzy())).isEmpty();
    }
    assertThat(marked(notes, MatchQuery.of("2018 cot").withFuzzy())).isEmpty();
    assertThat(marked(notes, new MatchQuery("rise of the", Operator.ALL).withPrefix()))
        .containsExactly("rise");
    assertThat(marked(notes, new MatchQuery("rise and fa", Operator.PHRASE).withPrefix()))
        .containsExactly("rise and fall");
  }

  @Test
  void keepsTheMostFrequentCompletionsOfTheLiveRows() {
    EmbeddedCollection notes = create(TextAnalyzer.STANDARD);
    // Each number is in one text, and those from 9,950 on in two more; from 9,900 on they once
    // were.
    notes.upsert(
        IntStream.range(0, 10_200)
            .mapToObj(id -> note(id, "p" + (id < 10_000 ? id : 9900 + id % 100)))
            .toList());
    notes.flush();
    notes.deleteWhere(
        FilterParser.parse("(id >= 10000 AND id < 10050) OR (id >= 10100 AND id < 10150)"));

    assertThat(marked(notes, MatchQuery.of("p").withPrefix()))
        .hasSize(150)
        .hasSameElementsAs(IntStream.range(9950, 10_000).mapToObj(number -> "p" + number).toList());
  }

  @Test
  void refusesWhatCannotBeFuzzy() {
    EmbeddedCollection notes = create(TextAnalyzer.STANDARD, "whale");
    String many =
        IntStream.range(0, 129).mapToObj(number -> "w" + number).collect(Collectors.joining(" "));

    assertThatThrownBy(() -> marked(notes, MatchQuery.of(many).withFuzzy()))
        .hasMessageContainingAll("129", "128", "'fuzzy'");
    assertThatThrownBy(() -> new MatchQuery("a b", Operator.PHRASE).withFuzzy())
        .hasMessageContainingAll("phrase", "'all'");
    assertThatThrownBy(
            () -> new Filter.Match(FieldReference.of("body"), MatchQuery.of("wh").withPrefix()))
        .hasMessageContaining("prefix or fuzzy");
  }
}
