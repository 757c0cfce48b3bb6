/** Has a MERGE look up the records whose keys its source names, instead of scanning its table. */
@NullMarked
package io.vicinal.spark.merge;

import org.jspecify.annotations.NullMarked;
