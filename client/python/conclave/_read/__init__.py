"""The parts of the consumer that reads given partitions."""
