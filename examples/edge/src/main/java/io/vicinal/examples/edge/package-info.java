/** Serves searches of an index directory on a small device. */
@NullMarked
package io.vicinal.examples.edge;

import org.jspecify.annotations.NullMarked;
