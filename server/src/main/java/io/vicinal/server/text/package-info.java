/** Writes that bring text in place of vectors, for the node and for {@code vicinal import}. */
@NullMarked
package io.vicinal.server.text;

import org.jspecify.annotations.NullMarked;
