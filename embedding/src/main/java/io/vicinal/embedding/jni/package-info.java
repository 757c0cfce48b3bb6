/**
 * Loads native libraries. Not for use outside this module.
 *
 * <p>A library belongs to the class loader that loads it, which must be that of its binding. Flink
 * has these classes and the bindings in its own loader, and the rest of the embedder in each job's.
 * So this package uses no other of Vicinal.
 */
@NullMarked
package io.vicinal.embedding.jni;

import org.jspecify.annotations.NullMarked;
