package io.vicinal.benchmarks.text;

import io.vicinal.api.MatchQuery;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.apache.lucene.analysis.Analyzer;
import org.apache.lucene.analysis.TokenStream;
import org.apache.lucene.analysis.en.EnglishAnalyzer;
import org.apache.lucene.analysis.tokenattributes.CharTermAttribute;
import org.apache.lucene.document.Document;
import org.apache.lucene.document.Field;
import org.apache.lucene.document.NumericDocValuesField;
import org.apache.lucene.document.TextField;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.NumericDocValues;
import org.apache.lucene.index.ReaderUtil;
import org.apache.lucene.index.Term;
import org.apache.lucene.search.BooleanClause;
import org.apache.lucene.search.BooleanQuery;
import org.apache.lucene.search.FuzzyQuery;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.PrefixQuery;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.ScoreDoc;
import org.apache.lucene.search.TermQuery;
import org.apache.lucene.search.TopScoreDocCollectorManager;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.FSDirectory;
import org.apache.lucene.util.QueryBuilder;
import org.jspecify.annotations.Nullable;

/** Lucene with the English analyzer, positions and stored texts. It does not count all matches. */
final class LuceneText implements TextEngine {
  private static final String ID = "id";
  private static final String BODY = "body";
  private static final int BUFFER_MEGABYTES = 64;

  private final Analyzer analyzer = new EnglishAnalyzer();
  private final Directory directory;
  private @Nullable IndexSearcher searcher;

  LuceneText(Path folder) throws IOException {
    directory = FSDirectory.open(folder);
  }

  @Override
  public void load(Iterator<String> texts) throws IOException {
    IndexWriterConfig config = new IndexWriterConfig(analyzer).setRAMBufferSizeMB(BUFFER_MEGABYTES);
    // So that the files of its index can be told from those of its texts.
    config.setUseCompoundFile(false).getMergePolicy().setNoCFSRatio(0);
    try (IndexWriter writer = new IndexWriter(directory, config)) {
      for (long id = 0; texts.hasNext(); id++) {
        Document document = new Document();
        document.add(new NumericDocValuesField(ID, id));
        document.add(new TextField(BODY, texts.next(), Field.Store.YES));
        writer.addDocument(document);
      }
    }
  }

  @Override
  public List<Long> search(MatchQuery match, int k) throws IOException {
    if (searcher == null) {
      searcher = new IndexSearcher(DirectoryReader.open(directory));
    }
    Query query = match.prefix() || match.fuzzy() ? expanded(match) : plain(match);
    List<Long> ids = new ArrayList<>();
    if (query != null) {
      List<LeafReaderContext> leaves = searcher.getIndexReader().leaves();
      for (ScoreDoc hit : searcher.search(query, new TopScoreDocCollectorManager(k, k)).scoreDocs) {
        LeafReaderContext leaf = leaves.get(ReaderUtil.subIndex(hit.doc, leaves));
        NumericDocValues values = leaf.reader().getNumericDocValues(ID);
        values.advanceExact(hit.doc - leaf.docBase);
        ids.add(values.longValue());
      }
    }
    return ids;
  }

  private @Nullable Query plain(MatchQuery match) {
    QueryBuilder builder = new QueryBuilder(analyzer);
    return switch (match.operator()) {
      case ANY -> builder.createBooleanQuery(BODY, match.text());
      case ALL -> builder.createBooleanQuery(BODY, match.text(), BooleanClause.Occur.MUST);
      case PHRASE -> builder.createPhraseQuery(BODY, match.text());
    };
  }

  /** Lucene's queries with their default rewrites, and as many edits as Vicinal allows. */
  private Query expanded(MatchQuery match) throws IOException {
    List<String> terms = new ArrayList<>();
    try (TokenStream tokens = analyzer.tokenStream(BODY, match.text())) {
      CharTermAttribute term = tokens.getAttribute(CharTermAttribute.class);
      tokens.reset();
      while (tokens.incrementToken()) {
        terms.add(term.toString());
      }
      tokens.end();
    }
    BooleanQuery.Builder query = new BooleanQuery.Builder();
    for (int i = 0; i < terms.size(); i++) {
      String word = terms.get(i);
      Term term = new Term(BODY, word);
      boolean isFuzzy =
          match.fuzzy() && word.length() >= 4 && word.chars().noneMatch(Character::isDigit);
      Query whole = isFuzzy ? new FuzzyQuery(term, word.length() < 8 ? 1 : 2) : new TermQuery(term);
      query.add(
          match.prefix() && i == terms.size() - 1 ? new PrefixQuery(term) : whole,
          match.operator() == MatchQuery.Operator.ANY
              ? BooleanClause.Occur.SHOULD
              : BooleanClause.Occur.MUST);
    }
    return query.build();
  }

  @Override
  public void close() throws IOException {
    if (searcher != null) {
      searcher.getIndexReader().close();
    }
    directory.close();
  }
}
