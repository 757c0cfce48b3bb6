/** A node's stores of backups, and the jobs on them. Only this package names the AWS SDK. */
@NullMarked
package io.vicinal.server.backup;

import org.jspecify.annotations.NullMarked;
