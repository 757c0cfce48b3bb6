/** Tests of the source. */
@NullMarked
package io.vicinal.flink.source;

import org.jspecify.annotations.NullMarked;
