package io.vicinal.core.text;

/**
 * Says where the postings of a term are.
 *
 * @param rows that have the term
 * @param start of its first block
 * @param bytes of its blocks
 * @param positions where its positions begin
 */
record Term(int rows, long start, int bytes, long positions) {
  /** Before the first term of a block of the dictionary. */
  static final Term NONE = new Term(0, 0, 0, 0);

  int blocks() {
    return (rows + PostingBlock.POSTINGS - 1) / PostingBlock.POSTINGS;
  }
}
