/** Splits texts into terms, with Lucene's analyzers. */
@NullMarked
package io.vicinal.core.analysis;

import org.jspecify.annotations.NullMarked;
