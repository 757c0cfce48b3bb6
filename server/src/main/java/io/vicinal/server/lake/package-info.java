/** Index directories that a node serves from a bucket or a mounted file system, read-only. */
@NullMarked
package io.vicinal.server.lake;

import org.jspecify.annotations.NullMarked;
