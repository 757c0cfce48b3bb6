"""The command bin/bench rerank."""
