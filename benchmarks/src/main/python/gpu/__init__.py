"""Measures joins on a GPU; docs/benchmarks/gpu.md gives the commands."""
