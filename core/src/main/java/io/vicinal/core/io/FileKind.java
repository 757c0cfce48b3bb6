package io.vicinal.core.io;

import java.nio.charset.StandardCharsets;

/**
 * What a file of ours holds. The code is four ASCII letters, so that a hex dump says it.
 *
 * <p>Files in formats of others have no frame, because their readers (pyarrow, DuckDB, a text
 * editor) would not understand it: {@code rows.arrow}, {@code segment.json}, {@code
 * manifest-*.json}. Their length and CRC32C stand in the document that names them; see {@link
 * FileChecksum}.
 */
public enum FileKind {
  /** A piece of the write-ahead log. */
  LOG("WLOG"),
  /** The HNSW graph of one vector field of a sealed segment. */
  HNSW("HNSW"),
  /** The quantised vectors of one vector field of a sealed segment. */
  CODES("CODE"),
  /** The inverted file of one vector field of a sealed segment. */
  IVF("IVFL"),
  /** What the writer of an index has no memory for; it is deleted before the segment counts. */
  SCRATCH("TEMP"),
  /** The sparse vectors of one field of a sealed segment, by index. */
  POSTINGS("POST"),
  /** The terms of a text field, with their postings. */
  TERMS("TERM"),
  /** The positions of these terms. */
  POSITIONS("POSN"),
  /** The rows of a sealed segment by primary key. */
  KEYS("KEYS"),
  /** The rows of a sealed segment by the values of its attributes. */
  ATTRIBUTES("ATTR"),
  /** The factors that scale the vectors of one field of a sealed segment to length 1. */
  NORMS("NORM"),
  /** The checksums of the blocks of another file of a sealed segment. */
  CHECKSUMS("BCRC"),
  /** The deleted rows of a sealed segment. */
  DELETES("DELS"),

  /** The deletes with a version that a shard remembers. */
  TOMBSTONES("TOMB"),
  /** A piece of a staged part of a transaction. */
  STAGED("STGD"),
  /** Where the files of a sealed segment are in an object store. */
  REFERENCE("SREF"),
  /** The blocks of a segment's evictable files that stay on the local disk. */
  EXCERPT("EXCT");

  private final String letters;
  private final int code;

  FileKind(String letters) {
    this.letters = letters;
    byte[] ascii = letters.getBytes(StandardCharsets.US_ASCII);
    this.code = ascii[0] | ascii[1] << 8 | ascii[2] << 16 | ascii[3] << 24;
  }

  /** The letters of the code as a little-endian integer, which is how the header holds them. */
  int code() {
    return code;
  }

  /** The four letters. */
  String letters() {
    return letters;
  }
}
