/** Compares a collection with files, and repairs it. */
@NullMarked
package io.vicinal.tools.verify;

import org.jspecify.annotations.NullMarked;
