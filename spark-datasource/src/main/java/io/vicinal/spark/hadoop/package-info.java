/** Reads and writes the files of any Hadoop file system, whole or by range. Not for users. */
@NullMarked
package io.vicinal.spark.hadoop;

import org.jspecify.annotations.NullMarked;
