package io.vicinal.core.text;

import io.vicinal.api.MatchQuery;
import io.vicinal.api.TextField;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.apache.lucene.analysis.Analyzer;
import org.apache.lucene.analysis.en.EnglishAnalyzer;
import org.apache.lucene.document.Document;
import org.apache.lucene.document.Field;
import org.apache.lucene.document.StoredField;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.search.BooleanClause;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.ScoreDoc;
import org.apache.lucene.search.similarities.BM25Similarity;
import org.apache.lucene.store.ByteBuffersDirectory;
import org.apache.lucene.util.QueryBuilder;

/** Scores English texts with Lucene's own index. */
public final class LuceneOracle {
  private static final String FIELD = "text";

  private final Analyzer analyzer = new EnglishAnalyzer();
  private final IndexSearcher searcher;
  private final long[] ids;

  /** Indexes texts, by their ids, with the k1 and b of a field. */
  public LuceneOracle(Map<Long, String> texts, TextField field) throws IOException {
    ByteBuffersDirectory directory = new ByteBuffersDirectory();
    try (IndexWriter writer = new IndexWriter(directory, new IndexWriterConfig(analyzer))) {
      for (Map.Entry<Long, String> text : texts.entrySet()) {
        Document document = new Document();
        document.add(new StoredField("id", text.getKey()));
        document.add(
            new org.apache.lucene.document.TextField(FIELD, text.getValue(), Field.Store.NO));
        writer.addDocument(document);
      }
    }
    searcher = new IndexSearcher(DirectoryReader.open(directory));
    searcher.setSimilarity(new BM25Similarity((float) field.k1(), (float) field.b()));
    ids = new long[texts.size()];
    var stored = searcher.storedFields();
    for (int document = 0; document < ids.length; document++) {
      ids[document] = stored.document(document).getField("id").numericValue().longValue();
    }
  }

  /** The scores of all texts that match, by their ids. */
  public Map<Long, Float> scores(MatchQuery match) throws IOException {
    QueryBuilder builder = new QueryBuilder(analyzer);
    Query query =
        switch (match.operator()) {
          case ANY -> builder.createBooleanQuery(FIELD, match.text());
          case ALL -> builder.createBooleanQuery(FIELD, match.text(), BooleanClause.Occur.MUST);
          case PHRASE -> builder.createPhraseQuery(FIELD, match.text());
        };
    Map<Long, Float> scores = new HashMap<>();
    if (query != null) {
      for (ScoreDoc hit : searcher.search(query, Integer.MAX_VALUE).scoreDocs) {
        scores.put(ids[hit.doc], hit.score);
      }
    }
    return scores;
  }
}
