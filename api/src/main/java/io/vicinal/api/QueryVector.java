package io.vicinal.api;

/** A query that names no records: a vector of the field's kind, or a text to match or to embed. */
public sealed interface QueryVector extends SearchQuery
    permits DenseVector, SparseVector, MatchQuery, TextQuery {}
