/**
 * Compares a collection with its source, and repairs it. Internal: Spark and the command line add
 * only the reading of the source.
 */
@NullMarked
package io.vicinal.client.verify;

import org.jspecify.annotations.NullMarked;
