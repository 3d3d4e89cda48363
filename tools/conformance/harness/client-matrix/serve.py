"""Makes a Python client execute the JSON commands on stdin, one per line, and responds on stdout (README.md)."""
import json
import os
import sys
import threading

# The librdkafka properties for a secured cluster; empty for any other.
SECURITY = json.loads(os.environ.get("CONFORMANCE_CLIENT_SECURITY", "{}"))


def sasl_options():
    """The SASL options of kafka-python and aiokafka for a secured cluster."""
    return {
        "security_protocol": SECURITY["security.protocol"],
        "sasl_mechanism": SECURITY["sasl.mechanism"],
        "sasl_plain_username": SECURITY["sasl.username"],
        "sasl_plain_password": SECURITY["sasl.password"],
    }


class Missing(Exception):
    """The client has no such thing."""


class Member:
    """A member of a group that reads and commits in a thread of its own."""

    def __init__(self, read):
        self.values = []
        self.partitions = 0
        self.running = True
        self.thread = threading.Thread(target=read, args=(self,), daemon=True)
        self.thread.start()

    def leave(self):
        self.running = False
        self.thread.join()


class Members:
    """The calls about members, which are the same for all clients that have `read_as_member`."""

    def __init__(self):
        self.members = {}

    def join(self, member, group, topic, protocol):
        self.members[member] = Member(self.read_as_member(group, topic, protocol))

    def member(self, member):
        state = self.members[member]
        return {"partitions": state.partitions, "values": state.values}

    def leave(self, member):
        self.members[member].leave()


def serve(client):
    for line in sys.stdin:
        request = json.loads(line)
        try:
            response = {"result": getattr(client, request.pop("action"))(**request)}
        except Missing as missing:
            response = {"missing": str(missing)}
        except Exception as error:  # any exception of the client is a response
            response = {"error": f"{type(error).__name__}: {error}"}
        print(json.dumps(response), flush=True)
