/**
 * The catalog behind the log of the metadata: applies entries to it, trims the log, and brings the
 * catalog to a node that lacks trimmed entries.
 */
@NullMarked
package io.vicinal.cluster.metadata;

import org.jspecify.annotations.NullMarked;
