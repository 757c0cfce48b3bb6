package io.vicinal.server.text;

import io.vicinal.api.internal.document.TokenCounter;
import java.util.List;
import java.util.function.Function;

/**
 * Embeds the texts that a vector field stores, with its model's prompt for documents.
 *
 * @param counter measures the chunks
 * @param textsPerCall the most that {@code calls} is given at a time
 * @param calls returns a vector for each text, in their order
 */
public record DocumentModel(
    TokenCounter counter, int textsPerCall, Function<List<String>, List<float[]>> calls) {}
