/** Checks the recall of real queries, and says how far their searches must be widened. */
@NullMarked
package io.vicinal.core.engine.recall;

import org.jspecify.annotations.NullMarked;
