"""The parts of a member of a consumer group."""
