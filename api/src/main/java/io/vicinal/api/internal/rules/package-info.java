/** Reads the properties of a collection, and decides which writes the collection takes. */
@NullMarked
package io.vicinal.api.internal.rules;

import org.jspecify.annotations.NullMarked;
