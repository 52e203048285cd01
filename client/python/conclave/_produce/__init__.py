"""The parts of the producer."""
