/**
 * Text to vectors, in the JVM with no download at run time, or by an OpenAI-compatible endpoint.
 *
 * <p>{@link SentenceEmbedder} runs the built-in model or one in a folder, and {@link
 * SharedEmbedder} shares it among the tasks of a process. {@link MiniLmEmbedder} is the built-in
 * model alone.
 */
@NullMarked
package io.vicinal.embedding;

import org.jspecify.annotations.NullMarked;
