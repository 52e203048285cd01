"""The main comparison: the same client and the same loads for Conclave and for a warm Kafka."""
