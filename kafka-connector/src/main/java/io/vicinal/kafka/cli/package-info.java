/** {@code vicinal ingest kafka}: a member of a consumer group that feeds a collection. */
@NullMarked
package io.vicinal.kafka.cli;

import org.jspecify.annotations.NullMarked;
