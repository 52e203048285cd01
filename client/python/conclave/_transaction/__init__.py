"""The parts of the transactional producer."""
