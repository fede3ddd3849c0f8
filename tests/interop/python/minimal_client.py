"""A small client of partition 0, with optional faults that the client libraries do not have.

It speaks the last versions without tagged fields: Metadata 8, Produce 8 and Fetch 11.
"""

import io
import socket
import struct
import time
from typing import Any

from actor_options import Options

PRODUCE, FETCH, METADATA = (0, 8), (1, 11), (3, 8)
TIMEOUT_MS = 30_000
MAX_WAIT_MS = 500
MAX_BYTES = 1 << 20
CRC32C_POLYNOMIAL = 0x82F63B78

Address = tuple[str, int]


class Response(io.BytesIO):
    """The body of a response."""

    def take(self, layout: str) -> tuple[Any, ...]:
        """Reads big-endian fields, given in the notation of `struct`."""
        return struct.unpack(f">{layout}", self.read(struct.calcsize(f">{layout}")))

    def string(self) -> str:
        """Reads a string; null is empty."""
        return self.read(max(self.take("h")[0], 0)).decode()


class Client:
    """Sends one request at a time and refreshes its metadata after each error."""

    def __init__(self, options: Options) -> None:
        self._options = options
        self._sockets: dict[Address, socket.socket] = {}
        self._correlation_id = 0
        self._offset = 0
        host, port = options.settings["bootstrap.servers"].split(":")
        self._bootstrap = (host, int(port))
        self._topics = struct.pack(">i", 1) + _string(options.topic)

    def run(self) -> None:
        """Produces or fetches until the time is up."""
        leader = self._find_leader()
        request = self._produce if self._options.role == "produce" else self._fetch
        for _ in self._options.rounds():
            if error := request(*leader):
                print(f"error {error}")
                current = self._find_leader()
                if not self._options.stale_leader:
                    leader = current
            self._options.pause()

    def _find_leader(self) -> tuple[Address, int]:
        response = self._call(self._bootstrap, METADATA, self._topics + bytes(3))
        brokers = {}
        for _ in range(response.take("4xi")[0]):
            (node,) = response.take("i")
            brokers[node] = (response.string(), response.take("i")[0])
            response.string()  # rack
        response.string()  # cluster id
        response.take("4x4x2x")  # controller, topic count, error
        response.string()  # topic
        leader, epoch = response.take("x4x2x4xii")
        return brokers[leader], epoch

    def _produce(self, leader: Address, _epoch: int) -> int:
        batch = _batch(self._options.records, b"x" * self._options.size)
        body = struct.pack(">hhi", -1, -1, TIMEOUT_MS) + self._topics
        response = self._call(leader, PRODUCE, body + struct.pack(">iii", 1, 0, len(batch)) + batch)
        response.take("4x")  # topic count
        response.string()
        return int(response.take("4x4xh")[0])

    def _fetch(self, leader: Address, epoch: int) -> int:
        body = struct.pack(">iiiibii", -1, MAX_WAIT_MS, 1, MAX_BYTES, 0, 0, -1) + self._topics
        body += struct.pack(">iiiqqi", 1, 0, epoch, self._offset, -1, MAX_BYTES)
        response = self._call(leader, FETCH, body + struct.pack(">i", 0) + _string(""))
        response.take("4x2x4x4x")  # throttle time, error, session, topic count
        response.string()
        error, high_watermark = response.take("4x4xhq")
        if not error:
            self._offset = high_watermark
        return int(error)

    def _call(self, address: Address, api: tuple[int, int], body: bytes) -> Response:
        split = self._options.split_writes
        if address not in self._sockets:
            self._sockets[address] = socket.create_connection(address, TIMEOUT_MS / 1000)
            self._sockets[address].setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, not split)
        self._correlation_id += 1
        header = struct.pack(">hhi", *api, self._correlation_id)
        message = header + _string(self._options.settings["client.id"]) + body
        size = struct.pack(">i", len(message))
        for part in (size, message) if split else (size + message,):
            self._sockets[address].sendall(part)
        with self._sockets[address].makefile("rb") as stream:
            return Response(stream.read(int.from_bytes(stream.read(4)))[4:])


def _string(text: str) -> bytes:
    return struct.pack(">h", len(text.encode())) + text.encode()


def _batch(n_records: int, value: bytes) -> bytes:
    now = time.time_ns() // 1_000_000
    checked = struct.pack(">hiqqqhii", 0, n_records - 1, now, now, -1, -1, -1, n_records)
    for delta in range(n_records):
        record = bytes(2) + _varint(delta) + _varint(-1) + _varint(len(value)) + value + _varint(0)
        checked += _varint(len(record)) + record
    rest = struct.pack(">ibI", -1, 2, _crc32c(checked)) + checked
    return struct.pack(">qi", 0, len(rest)) + rest


def _varint(number: int) -> bytes:
    zigzag, encoded = (number << 1) ^ (number >> 63), b""
    while zigzag > 0x7F:
        encoded += bytes([zigzag & 0x7F | 0x80])
        zigzag >>= 7
    return encoded + bytes([zigzag])


def _crc32c(data: bytes) -> int:
    crc = 0xFFFFFFFF
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = (crc >> 1) ^ (CRC32C_POLYNOMIAL * (crc & 1))
    return crc ^ 0xFFFFFFFF


if __name__ == "__main__":
    Client(Options.parse()).run()
    print("finished")
