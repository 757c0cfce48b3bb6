/** Makes the data directory of a standalone node from what stopped members of a cluster have. */
@NullMarked
package io.vicinal.cluster.recover;

import org.jspecify.annotations.NullMarked;
