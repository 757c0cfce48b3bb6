package io.vicinal.protocol.collection;

import org.jspecify.annotations.Nullable;

/**
 * Reports what came of a {@link ModelChangeRequest}.
 *
 * @param model the full name of the new field's model
 * @param activeField the one of the two that searches by text use now
 * @param texts the number of stored texts; 0 after an undo
 * @param tokens an estimate of the tokens that the new model reads of them
 * @param truncatedTexts an estimate of the texts that are longer than the new model reads
 * @param overlap the mean share of the k nearest records that both fields find; absent if nothing
 *     was compared
 */
public record ModelChangeReport(
    String oldField,
    String newField,
    String model,
    String activeField,
    long texts,
    long tokens,
    long truncatedTexts,
    @Nullable Double overlap) {}
