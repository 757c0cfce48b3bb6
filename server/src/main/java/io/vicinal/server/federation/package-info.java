/** Read-only collections whose records are in other clusters, reached with the Flight client. */
@NullMarked
package io.vicinal.server.federation;

import org.jspecify.annotations.NullMarked;
