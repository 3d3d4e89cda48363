"""A real Kafka broker for tests. Use the pytest fixture `kafka`, or `start_kafka`."""

from ._error import MilenaKafkaError
from ._faults import Chaos, ChaosReport, Fault, Faults, RequestFault
from ._kafka import AsyncKafka, Clock, Group, GroupMember, Kafka, PartitionOffsets, Position, start_kafka
from ._messages import Message
from ._options import AclOptions, Duration, KafkaOptions, NewMessage, TopicOptions

__all__ = [
    "AclOptions",
    "AsyncKafka",
    "Chaos",
    "ChaosReport",
    "Clock",
    "Duration",
    "Fault",
    "Faults",
    "Group",
    "GroupMember",
    "Kafka",
    "KafkaOptions",
    "Message",
    "MilenaKafkaError",
    "NewMessage",
    "PartitionOffsets",
    "Position",
    "RequestFault",
    "TopicOptions",
    "start_kafka",
]
