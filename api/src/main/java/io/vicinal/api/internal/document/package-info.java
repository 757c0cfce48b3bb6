/** Turns documents into chunks, for every writer alike. Not for applications. */
@NullMarked
package io.vicinal.api.internal.document;

import org.jspecify.annotations.NullMarked;
