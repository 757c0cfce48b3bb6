/** Verifies the files of open replicas in the background. */
@NullMarked
package io.vicinal.cluster.scrub;

import org.jspecify.annotations.NullMarked;
