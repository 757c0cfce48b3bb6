/** Reranks the hits of searches by a model. */
@NullMarked
package io.vicinal.server.rerank;

import org.jspecify.annotations.NullMarked;
