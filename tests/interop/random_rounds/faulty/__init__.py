"""Rounds with one random fault, which `kafscope check` must describe."""
