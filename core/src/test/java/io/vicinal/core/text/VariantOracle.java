package io.vicinal.core.text;

import io.vicinal.api.MatchQuery;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.apache.lucene.analysis.core.WhitespaceAnalyzer;
import org.apache.lucene.document.Field;
import org.apache.lucene.document.TextField;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.MultiTerms;
import org.apache.lucene.index.Term;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.search.BooleanClause;
import org.apache.lucene.search.BooleanQuery;
import org.apache.lucene.search.BoostQuery;
import org.apache.lucene.search.DisjunctionMaxQuery;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.PhraseQuery;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.ScoreDoc;
import org.apache.lucene.search.TermQuery;
import org.apache.lucene.store.ByteBuffersDirectory;
import org.apache.lucene.util.automaton.CharacterRunAutomaton;
import org.apache.lucene.util.automaton.LevenshteinAutomata;

/**
 * Scores prefix and fuzzy queries of words between spaces with Lucene's index, its Levenshtein
 * automata and its queries. Only the weights are those of the manual.
 */
final class VariantOracle {
  private static final String FIELD = "text";

  private final IndexSearcher searcher;
  private final List<Long> ids;
  private final Map<String, Integer> frequencies = new TreeMap<>();
  private final int documents;

  VariantOracle(Map<Long, String> texts) throws IOException {
    ByteBuffersDirectory directory = new ByteBuffersDirectory();
    IndexWriterConfig config = new IndexWriterConfig(new WhitespaceAnalyzer());
    ids = List.copyOf(texts.keySet());
    try (IndexWriter writer = new IndexWriter(directory, config.setRAMBufferSizeMB(256))) {
      for (long id : ids) {
        writer.addDocument(List.of(new TextField(FIELD, texts.get(id), Field.Store.NO)));
      }
    }
    DirectoryReader reader = DirectoryReader.open(directory);
    searcher = new IndexSearcher(reader);
    documents = reader.getDocCount(FIELD);
    TermsEnum terms = MultiTerms.getTerms(reader, FIELD).iterator();
    while (terms.next() != null) {
      frequencies.put(terms.term().utf8ToString(), terms.docFreq());
    }
  }

  /** The scores of all texts that match, by their ids. */
  Map<Long, Float> scores(MatchQuery match) throws IOException {
    List<String> words = List.of(match.text().split(" "));
    BooleanQuery.Builder query = new BooleanQuery.Builder();
    for (int i = 0; i < words.size(); i++) {
      boolean isLast = i == words.size() - 1;
      List<Query> choices = new ArrayList<>();
      weights(words.get(i), match.prefix() && isLast, match.fuzzy())
          .forEach((term, weight) ->
              choices.add(
                  match.operator() == MatchQuery.Operator.PHRASE
                      ? phrase(words.subList(0, words.size() - 1), term, weight)
                      : new BoostQuery(
                          new TermQuery(new Term(FIELD, term)), (float) (weight / idf(term)))));
      if (isLast || match.operator() != MatchQuery.Operator.PHRASE) {
        query.add(
            new DisjunctionMaxQuery(choices, 0),
            match.operator() == MatchQuery.Operator.ANY
                ? BooleanClause.Occur.SHOULD
                : BooleanClause.Occur.MUST);
      }
    }
    Map<Long, Float> scores = new HashMap<>();
    for (ScoreDoc hit : searcher.search(query.build(), Integer.MAX_VALUE).scoreDocs) {
      scores.put(ids.get(hit.doc), hit.score);
    }
    return scores;
  }

  private Query phrase(List<String> before, String last, double weight) {
    double others = before.stream().mapToDouble(this::idf).sum();
    String[] terms = Stream.concat(before.stream(), Stream.of(last)).toArray(String[]::new);
    return new BoostQuery(
        new PhraseQuery(FIELD, terms), (float) ((others + weight) / (others + idf(last))));
  }

  private Map<String, Double> weights(String word, boolean isUnfinished, boolean isFuzzy) {
    Map<String, Integer> steps = new HashMap<>();
    int length = word.codePointCount(0, word.length());
    for (int edits = !isFuzzy || length < 4 ? 0 : length < 8 ? 1 : 2; edits >= 0; edits--) {
      CharacterRunAutomaton near =
          new CharacterRunAutomaton(new LevenshteinAutomata(word, true).toAutomaton(edits));
      for (String term : frequencies.keySet()) {
        if (near.run(term) && (edits < 2 || term.codePointAt(0) == word.codePointAt(0))) {
          steps.put(term, edits);
        } else if (isUnfinished && term.startsWith(word)) {
          steps.put(term, 1);
        }
      }
    }
    List<String> chosen =
        steps.keySet().stream()
            .sorted(
                Comparator.<String>comparingInt(steps::get)
                    .thenComparing(frequencies::get, Comparator.reverseOrder())
                    .thenComparing(Comparator.naturalOrder()))
            .limit(steps.containsKey(word) ? 51 : 50)
            .toList();
    Map<String, Double> weights = new HashMap<>();
    ToIntFunction<String> stepsOf = term -> Objects.requireNonNull(steps.get(term));
    for (String term : chosen) {
      int own = stepsOf.applyAsInt(term);
      double least =
          chosen.stream()
              .filter(other -> stepsOf.applyAsInt(other) <= own)
              .mapToDouble(this::idf)
              .min()
              .orElseThrow();
      weights.put(term, least * Math.pow(0.4, own - stepsOf.applyAsInt(chosen.get(0))));
    }
    return weights;
  }

  private double idf(String term) {
    int frequency = frequencies.getOrDefault(term, 0);
    return Math.log(1 + (documents - frequency + 0.5) / (frequency + 0.5));
  }
}
