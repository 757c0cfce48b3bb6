/**
 * Clients of OpenAI's embeddings API, of rerank APIs, and of the servers that copy them. Internal,
 * and the only part of this module that uses the network.
 *
 * <p>The key is read from a file or variable for each request. Whatever may quote it, be that a
 * response, a parser or the HTTP client, never becomes the cause of an error, and enters a message
 * only through {@link EndpointKey#hideIn}.
 */
@NullMarked
package io.vicinal.embedding.endpoint;

import org.jspecify.annotations.NullMarked;
