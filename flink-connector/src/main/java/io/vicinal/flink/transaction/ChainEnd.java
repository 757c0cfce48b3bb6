package io.vicinal.flink.transaction;

/**
 * The state of the {@link Sequencer}: the last transaction that it has made.
 *
 * @param writer whose chain it is
 * @param number of that transaction, or of the one that the job found; 0 if there is none
 */
record ChainEnd(String writer, long number) {}
