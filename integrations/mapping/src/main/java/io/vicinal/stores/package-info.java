/**
 * Shows a collection as texts with metadata, which is how LangChain4j and Spring AI see it.
 *
 * <p>The layout is that of the Python stores, so each store reads what the others wrote. This
 * package is internal: applications use the store of their framework.
 */
@NullMarked
package io.vicinal.stores;

import org.jspecify.annotations.NullMarked;
