package io.vicinal.flink.transaction;

/**
 * The state of the {@link Sequencer}: the last transaction that it has made.
 *
 * @param writer whose chain it is
 * @param link of that transaction, or of the one that the job found
 */
record ChainEnd(String writer, Link link) {}
