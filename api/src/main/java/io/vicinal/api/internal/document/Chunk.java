package io.vicinal.api.internal.document;

/**
 * A part of a document.
 *
 * @param start the code points of the document before it
 * @param end those up to its end
 */
public record Chunk(String text, int start, int end) {}
