"""Keeps connections to an agent open, so that an operation costs the agent no handshake."""
import http.client
import json
import selectors
import socket
import struct
from collections.abc import Iterable
from typing import Any

A, PTR, SRV = 1, 12, 33


class Client:
    """An HTTP and a DNS connection to one agent. An error or an empty DNS response raises an exception."""

    def __init__(self, ip: str) -> None:
        self.ip = ip
        self._http = http.client.HTTPConnection(ip, 8500, timeout=600)
        self._dns = socket.socket(type=socket.SOCK_DGRAM)
        self._dns.settimeout(60)
        self._dns.connect((ip, 8600))

    def request(self, method: str, path: str, body: object = None) -> bytes:
        self._http.request(method, path, None if body is None else json.dumps(body).encode())
        return read(self._http, path)[1]

    def get(self, path: str) -> bytes:
        return self.request('GET', path)

    def put(self, path: str, body: object = None) -> bytes:
        return self.request('PUT', path, body)

    def json(self, path: str) -> Any:
        return json.loads(self.get(path))

    def resolve(self, name: str, record_type: int) -> bytes:
        question = b''.join(bytes([len(label)]) + label for label in name.encode().split(b'.')) + struct.pack('!xHH', record_type, 1)
        self._dns.send(struct.pack('!6H', 1, 0, 1, 0, 0, 0) + question)
        response = self._dns.recv(4096)
        if not struct.unpack_from('!6H', response)[3]:
            raise RuntimeError(f'{self.ip} has no answer for {name}')
        return response

    def disconnect(self) -> None:
        """Closes the HTTP connection before the agent's idle timeout does. The next request opens another."""
        self._http.close()


class Followers:
    """One blocking query on each path, which `renew` sends again once it has returned."""

    def __init__(self, ip: str, paths: Iterable[str]) -> None:
        self._selector = selectors.DefaultSelector()
        for path in paths:
            connection = http.client.HTTPConnection(ip, 8500, timeout=600)
            connection.request('GET', path)
            self._follow(connection, path)
            self._selector.register(connection.sock, selectors.EVENT_READ, (connection, path))

    @staticmethod
    def _follow(connection: http.client.HTTPConnection, path: str) -> None:
        connection.request('GET', f'{path}?wait=10m&index={read(connection, path)[0]}')

    def renew(self) -> None:
        for key, _ in self._selector.select(0):
            self._follow(*key.data)

    def close(self) -> None:
        for key in self._selector.get_map().values():
            key.data[0].close()
        self._selector.close()


def read(connection: http.client.HTTPConnection, path: str) -> tuple[str | None, bytes]:
    """Returns the index and the body of the next response."""
    response = connection.getresponse()
    body = response.read()
    if response.status != 200:
        raise RuntimeError(f'{connection.host} answered {path} with {response.status}: {body[:200]!r}')
    return response.getheader('X-Consul-Index'), body
