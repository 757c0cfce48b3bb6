/** The k-NN join: how it enters a plan, how it is planned, and how it runs. Not for users. */
@NullMarked
package io.vicinal.spark.join;

import org.jspecify.annotations.NullMarked;
