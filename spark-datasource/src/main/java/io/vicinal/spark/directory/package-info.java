/**
 * Sealed segments in a directory of any Hadoop file system, which are written, read and searched
 * without a node; see docs/format/directory.md. Not for users.
 */
@NullMarked
package io.vicinal.spark.directory;

import org.jspecify.annotations.NullMarked;
