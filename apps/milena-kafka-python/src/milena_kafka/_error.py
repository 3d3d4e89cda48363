class MilenaKafkaError(Exception):
    """A call was rejected, a wait timed out, or the server cannot run. The message describes the actual state."""
