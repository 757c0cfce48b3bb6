/** The {@link io.vicinal.springai.VicinalVectorStore vector store} for Spring AI. */
@NullMarked
package io.vicinal.springai;

import org.jspecify.annotations.NullMarked;
