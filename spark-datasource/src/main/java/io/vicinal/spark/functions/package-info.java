/** The functions of a catalog: distances, normalisation, embedding. Users call them in SQL. */
@NullMarked
package io.vicinal.spark.functions;

import org.jspecify.annotations.NullMarked;
