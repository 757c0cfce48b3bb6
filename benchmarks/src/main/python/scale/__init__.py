"""The command bin/bench scale: a collection several times the size of its node's heap."""
