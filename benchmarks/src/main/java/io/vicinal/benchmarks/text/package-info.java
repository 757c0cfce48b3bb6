/** The Java side of {@code bin/bench text}. */
@NullMarked
package io.vicinal.benchmarks.text;

import org.jspecify.annotations.NullMarked;
