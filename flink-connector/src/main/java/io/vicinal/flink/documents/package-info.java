/** Chunks and embeds documents for the sink. Not for use outside. */
@NullMarked
package io.vicinal.flink.documents;

import org.jspecify.annotations.NullMarked;
