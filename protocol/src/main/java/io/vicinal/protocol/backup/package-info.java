/** Defines the requests and responses of backups and their stores. */
@NullMarked
package io.vicinal.protocol.backup;

import org.jspecify.annotations.NullMarked;
