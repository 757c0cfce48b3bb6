/** Copies of snapshots in a directory or an object store, and their restoration. */
@NullMarked
package io.vicinal.core.backup;

import org.jspecify.annotations.NullMarked;
