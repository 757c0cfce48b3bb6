/** Trims the log of the metadata, and brings the catalog to a node that lacks trimmed entries. */
@NullMarked
package io.vicinal.cluster.metadata;

import org.jspecify.annotations.NullMarked;
