"""The command bin/bench shared: what sharing its segments costs and saves a collection."""
