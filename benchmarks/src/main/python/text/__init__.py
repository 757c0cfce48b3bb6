"""The command bin/bench text: keyword search, beside Lucene and tantivy."""
