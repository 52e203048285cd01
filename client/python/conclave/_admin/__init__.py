"""The requests of Admin."""
