/** The {@link io.vicinal.langchain4j.VicinalEmbeddingStore embedding store} for LangChain4j. */
@NullMarked
package io.vicinal.langchain4j;

import org.jspecify.annotations.NullMarked;
