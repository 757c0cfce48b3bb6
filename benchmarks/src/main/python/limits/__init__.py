"""The command bin/bench limits: the worst requests that the limits allow, and those beyond."""
