package io.vicinal.benchmarks.text;

import io.vicinal.api.MatchQuery;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;

/** Stores texts under their numbers from 0, and searches them by BM25. */
interface TextEngine extends AutoCloseable {
  /** Returns when all are on the disk, and merges have ended. */
  void load(Iterator<String> texts) throws IOException;

  /** The numbers of the best texts. */
  List<Long> search(MatchQuery query, int k) throws IOException;

  @Override
  void close() throws IOException;
}
