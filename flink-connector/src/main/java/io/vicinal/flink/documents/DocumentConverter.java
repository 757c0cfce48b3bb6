package io.vicinal.flink.documents;

import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;

/** A converter that must know which column of a document is its text. */
public interface DocumentConverter {
  /** Prepares for the documents of a collection; the sink calls it in place of {@code open}. */
  void openForDocuments(CollectionSchema chunks, Chunking chunking);

  /** Whether it writes whole documents from rows that have no such column. */
  boolean lacksText(String textColumn);
}
