/**
 * The coordinator of searches: read levels, time limits, partial answers, and the cache that
 * replicas have of repeated searches.
 */
@NullMarked
package io.vicinal.cluster.read;

import org.jspecify.annotations.NullMarked;
