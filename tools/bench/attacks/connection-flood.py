"""Unauthenticated clients of a local port:  connection-flood.py PORT plainly|securely HEX AT_ONCE PER_SECOND

Each says the bytes HEX and waits to be thrown out. AT_ONCE of them come again then; PER_SECOND come whatever became of the
others. At SIGTERM it says how many have come. Not in Node, whose sockets would take one of the two processors from the broker.
"""
import collections
import select
import signal
import socket
import ssl
import struct
import sys
import time

# Who is thrown out at once is spared the making of a ClientHello, of which one processor makes fewer than are needed.
SPEAKS_AFTER_SECONDS = 0.02
BURST_MAX = 50

port, is_secure, words = int(sys.argv[1]), sys.argv[2] == "securely", bytes.fromhex(sys.argv[3])
at_once, per_second = int(sys.argv[4]), int(sys.argv[5])
context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
context.set_ecdh_curve("X25519")  # As Kafka's clients, whatever this machine's OpenSSL prefers.
poll, present, silent, count = select.epoll(), {}, collections.deque(), 0


class Attacker:
    def __init__(self):
        self.socket, self.unsaid = socket.socket(type=socket.SOCK_STREAM | socket.SOCK_NONBLOCK), b""
        self.socket.setsockopt(socket.IPPROTO_IP, 24, 1)  # IP_BIND_ADDRESS_NO_PORT: no search among all ports
        # It leaves with a reset, as one does whose ClientHello meets a closed socket.
        self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        self.socket.bind(("127.0.0.2", 0))
        self.socket.connect_ex(("127.0.0.1", port))
        self.descriptor, self.speaks_at = self.socket.fileno(), time.monotonic() + SPEAKS_AFTER_SECONDS
        present[self.descriptor] = self
        silent.append(self)
        poll.register(self.descriptor, select.EPOLLIN)

    def speak(self):
        if is_secure:
            self.socket = context.wrap_socket(self.socket, do_handshake_on_connect=False)
        self.unsaid = words
        self.go_on()

    def go_on(self):
        if self.unsaid:
            self.socket.send(self.unsaid)  # Shakes hands first.
            self.unsaid = b""
        if not self.socket.recv(65536):
            raise ConnectionResetError

    def attempt(self, step):
        try:
            step()
        except (BlockingIOError, ssl.SSLWantReadError, ssl.SSLWantWriteError):
            pass
        except OSError:
            del present[self.descriptor]
            self.socket.close()


signal.signal(signal.SIGTERM, lambda *_: sys.exit(print(count)))
began = time.monotonic()
while True:
    now = time.monotonic()
    for _ in range(min(BURST_MAX, max(at_once - len(present), int(per_second * (now - began)) - count))):
        Attacker()
        count += 1
    time.sleep(0.001)
    for descriptor, _ in poll.poll(0):
        present[descriptor].attempt(present[descriptor].go_on)
    while silent and silent[0].speaks_at <= now:
        attacker = silent.popleft()
        if present.get(attacker.descriptor) is attacker:
            attacker.attempt(attacker.speak)
