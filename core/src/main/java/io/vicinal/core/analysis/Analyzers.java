package io.vicinal.core.analysis;

import io.vicinal.api.TextAnalyzer;
import io.vicinal.api.internal.rules.AnalyzerSupport;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.lucene.analysis.Analyzer;
import org.apache.lucene.analysis.Tokenizer;
import org.apache.lucene.analysis.ar.ArabicAnalyzer;
import org.apache.lucene.analysis.bg.BulgarianAnalyzer;
import org.apache.lucene.analysis.bn.BengaliAnalyzer;
import org.apache.lucene.analysis.ca.CatalanAnalyzer;
import org.apache.lucene.analysis.cjk.CJKAnalyzer;
import org.apache.lucene.analysis.core.WhitespaceAnalyzer;
import org.apache.lucene.analysis.cz.CzechAnalyzer;
import org.apache.lucene.analysis.da.DanishAnalyzer;
import org.apache.lucene.analysis.de.GermanAnalyzer;
import org.apache.lucene.analysis.el.GreekAnalyzer;
import org.apache.lucene.analysis.en.EnglishAnalyzer;
import org.apache.lucene.analysis.es.SpanishAnalyzer;
import org.apache.lucene.analysis.fa.PersianAnalyzer;
import org.apache.lucene.analysis.fi.FinnishAnalyzer;
import org.apache.lucene.analysis.fr.FrenchAnalyzer;
import org.apache.lucene.analysis.hi.HindiAnalyzer;
import org.apache.lucene.analysis.hu.HungarianAnalyzer;
import org.apache.lucene.analysis.id.IndonesianAnalyzer;
import org.apache.lucene.analysis.it.ItalianAnalyzer;
import org.apache.lucene.analysis.ngram.NGramTokenizer;
import org.apache.lucene.analysis.nl.DutchAnalyzer;
import org.apache.lucene.analysis.no.NorwegianAnalyzer;
import org.apache.lucene.analysis.pt.PortugueseAnalyzer;
import org.apache.lucene.analysis.ro.RomanianAnalyzer;
import org.apache.lucene.analysis.ru.RussianAnalyzer;
import org.apache.lucene.analysis.standard.StandardAnalyzer;
import org.apache.lucene.analysis.sv.SwedishAnalyzer;
import org.apache.lucene.analysis.th.ThaiAnalyzer;
import org.apache.lucene.analysis.tr.TurkishAnalyzer;

/** Makes Lucene's analyzers at their first use, and keeps them. Thread safe. */
final class Analyzers {
  private static final Map<TextAnalyzer, Analyzer> MADE = new ConcurrentHashMap<>();

  private static final Map<TextAnalyzer, Analyzer> NESTED = new ConcurrentHashMap<>();

  private Analyzers() {}

  static Analyzer of(TextAnalyzer kind) {
    return MADE.computeIfAbsent(kind, Analyzers::make);
  }

  /**
   * A second analyzer of a kind. An analyzer has one stream for each thread, which may be in use.
   */
  static Analyzer nested(TextAnalyzer kind) {
    return NESTED.computeIfAbsent(kind, Analyzers::make);
  }

  private static Analyzer make(TextAnalyzer kind) {
    Optional<String> obstacle = AnalyzerSupport.obstacle(kind);
    if (obstacle.isPresent()) {
      // No error of the user: a replica must not skip an entry that the others apply.
      throw new IllegalStateException(obstacle.get());
    }
    return switch (kind) {
      case STANDARD -> new StandardAnalyzer();
      case WHITESPACE -> new WhitespaceAnalyzer();
      case BIGRAM -> ngrams(2);
      case TRIGRAM -> ngrams(3);
      case CJK -> new CJKAnalyzer();
      case ARABIC -> new ArabicAnalyzer();
      case BENGALI -> new BengaliAnalyzer();
      case BULGARIAN -> new BulgarianAnalyzer();
      case CATALAN -> new CatalanAnalyzer();
      case CZECH -> new CzechAnalyzer();
      case DANISH -> new DanishAnalyzer();
      case DUTCH -> new DutchAnalyzer();
      case ENGLISH -> new EnglishAnalyzer();
      case FINNISH -> new FinnishAnalyzer();
      case FRENCH -> new FrenchAnalyzer();
      case GERMAN -> new GermanAnalyzer();
      case GREEK -> new GreekAnalyzer();
      case HINDI -> new HindiAnalyzer();
      case HUNGARIAN -> new HungarianAnalyzer();
      case INDONESIAN -> new IndonesianAnalyzer();
      case ITALIAN -> new ItalianAnalyzer();
      case NORWEGIAN -> new NorwegianAnalyzer();
      case PERSIAN -> new PersianAnalyzer();
      case PORTUGUESE -> new PortugueseAnalyzer();
      case ROMANIAN -> new RomanianAnalyzer();
      case RUSSIAN -> new RussianAnalyzer();
      case SPANISH -> new SpanishAnalyzer();
      case SWEDISH -> new SwedishAnalyzer();
      case THAI -> new ThaiAnalyzer();
      case TURKISH -> new TurkishAnalyzer();
    };
  }

  private static Analyzer ngrams(int characters) {
    return new Analyzer() {
      @Override
      protected TokenStreamComponents createComponents(String field) {
        Tokenizer grams = new NGramTokenizer(characters, characters);
        return new TokenStreamComponents(grams, new StableLowerCaseFilter(grams));
      }
    };
  }
}
