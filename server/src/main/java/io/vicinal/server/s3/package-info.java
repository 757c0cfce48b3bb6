/** Clients, credentials and errors of S3, for backups and for attached directories. */
@NullMarked
package io.vicinal.server.s3;

import org.jspecify.annotations.NullMarked;
