package io.vicinal.core.engine.search;

import io.vicinal.api.SearchEffort;

/** Asks a shard for a share of its k nearest rows. */
record RecallGoal(SearchEffort.RecallTarget target, int k) {}
