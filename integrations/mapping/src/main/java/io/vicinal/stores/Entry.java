package io.vicinal.stores;

import io.vicinal.api.DenseVector;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A document to store.
 *
 * @param id a plain id, or a composite key as a JSON array
 * @param text null for a vector without a text
 */
public record Entry(
    String id, @Nullable String text, Map<String, Object> metadata, DenseVector vector) {}
