"""The command bin/bench questions."""
