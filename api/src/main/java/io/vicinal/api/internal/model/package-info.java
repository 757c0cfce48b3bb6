/** Holds the results of embedding models, and warns of a changed model. */
@NullMarked
package io.vicinal.api.internal.model;

import org.jspecify.annotations.NullMarked;
