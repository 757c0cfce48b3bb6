/** Changes the schemas and the names of collections. */
@NullMarked
package io.vicinal.cluster.alter;

import org.jspecify.annotations.NullMarked;
