/** Lets nodes of different releases be one cluster: they agree on what all of them can read. */
@NullMarked
package io.vicinal.cluster.upgrade;

import org.jspecify.annotations.NullMarked;
