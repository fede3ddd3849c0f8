"""Stages incidents and healthy controls with real clients, and records each one separately."""
