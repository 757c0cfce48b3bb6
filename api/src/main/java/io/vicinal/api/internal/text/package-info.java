/** Validates Unicode text, hashes it, and matches LIKE patterns. */
@NullMarked
package io.vicinal.api.internal.text;

import org.jspecify.annotations.NullMarked;
