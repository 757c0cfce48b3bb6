/**
 * The BM25 index of a string column: compressed postings with positions, and their exact search.
 */
@NullMarked
package io.vicinal.core.text;

import org.jspecify.annotations.NullMarked;
