package io.vicinal.core.engine.search;

import io.vicinal.api.MatchQuery;

/** Names a text query and the field in which its terms are counted and searched. */
public record FieldMatch(String field, MatchQuery query) {}
