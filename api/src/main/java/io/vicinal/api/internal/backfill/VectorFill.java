package io.vicinal.api.internal.backfill;

import io.vicinal.api.DenseVector;
import io.vicinal.api.RecordId;

/** Holds a vector that a record gets only if it still has this text and no vector. */
public record VectorFill(RecordId id, String text, DenseVector vector) {}
