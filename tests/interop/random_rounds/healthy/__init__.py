"""Rounds in which nothing fails, so that nothing in kafscope's output may say otherwise."""
