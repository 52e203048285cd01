"""These parts measure Conclave with its own client, and compare it with the targets in targets.py."""
