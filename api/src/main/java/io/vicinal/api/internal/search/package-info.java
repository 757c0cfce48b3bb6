/** Prepares searches: batches requests, embeds queries, and finds fields and group values. */
@NullMarked
package io.vicinal.api.internal.search;

import org.jspecify.annotations.NullMarked;
