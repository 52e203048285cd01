"""What all clients share: connections, messages, metadata and retries."""
