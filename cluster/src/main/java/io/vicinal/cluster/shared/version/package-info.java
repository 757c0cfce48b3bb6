/** Publishes the versions of shared collections, which standbys and Spark read. */
@NullMarked
package io.vicinal.cluster.shared.version;

import org.jspecify.annotations.NullMarked;
