"""The command bin/bench cluster: nodes as processes, and what follows for many more."""
