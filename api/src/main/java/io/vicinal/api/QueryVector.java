package io.vicinal.api;

/** A query that an index takes as it is: a vector of the field's kind, or the terms of a text. */
public sealed interface QueryVector extends SearchQuery
    permits DenseVector, SparseVector, MatchQuery {}
