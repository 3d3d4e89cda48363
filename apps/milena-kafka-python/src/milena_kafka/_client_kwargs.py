"""Converts librdkafka's properties to the keyword arguments that aiokafka and kafka-python have in common."""

import ssl
import tempfile
from collections.abc import Mapping
from pathlib import Path
from typing import Any

ARGUMENTS = {
    "bootstrap.servers": "bootstrap_servers",
    "sasl.mechanisms": "sasl_mechanism",
    "sasl.username": "sasl_plain_username",
    "sasl.password": "sasl_plain_password",
}


def client_kwargs(properties: Mapping[str, str]) -> dict[str, Any]:
    kwargs: dict[str, Any] = {name: properties[key] for key, name in ARGUMENTS.items() if key in properties}
    # With a protocol in lower case, kafka-python silently uses neither TLS nor SASL.
    kwargs["security_protocol"] = properties["security.protocol"].upper()
    if "ssl.ca.pem" in properties:
        kwargs["ssl_context"] = _ssl_context(properties)
    return kwargs


def _ssl_context(properties: Mapping[str, str]) -> ssl.SSLContext:
    context = ssl.create_default_context(cadata=properties["ssl.ca.pem"])
    if "ssl.key.pem" in properties:
        # The module ssl loads a key only from a file.
        with tempfile.TemporaryDirectory() as directory:
            file = Path(directory, "client.pem")
            file.write_text(f"{properties['ssl.key.pem']}\n{properties['ssl.certificate.pem']}")
            context.load_cert_chain(file)
    return context
