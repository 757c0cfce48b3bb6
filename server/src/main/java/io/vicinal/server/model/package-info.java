/** Changes the embedding model of a collection, by way of a second vector field. */
@NullMarked
package io.vicinal.server.model;

import org.jspecify.annotations.NullMarked;
