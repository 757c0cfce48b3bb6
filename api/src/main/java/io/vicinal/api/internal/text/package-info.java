/** Validates Unicode text, and matches LIKE patterns. */
@NullMarked
package io.vicinal.api.internal.text;

import org.jspecify.annotations.NullMarked;
