"""A site that resembles a user's, from PostgreSQL to three nodes. `bin/torture site` runs it."""
