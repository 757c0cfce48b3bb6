/** Long work that runs on one node, and can be watched and cancelled from any. */
@NullMarked
package io.vicinal.cluster.job;

import org.jspecify.annotations.NullMarked;
