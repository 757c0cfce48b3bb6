/** The commands for snapshots and backups. */
@NullMarked
package io.vicinal.server.cli.backup;

import org.jspecify.annotations.NullMarked;
