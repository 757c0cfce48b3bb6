"""A module for each system that Python drives. peers.md has the sources of their settings."""
