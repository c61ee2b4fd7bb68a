"""A service that registers with a Paceline agent over HTTP, and finds another service by DNS."""

import argparse
import http.client
import ipaddress
import json
import logging
import random
import signal
import socket
import sys
import threading
import time
from contextlib import closing, suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import dns.exception
import dns.name
import dns.resolver

log = logging.getLogger()


def send(connection, method, path, body=None):
    """Sends a request and returns the response body. Raises an exception unless the status is 200."""
    connection.request(method, path, body and json.dumps(body))
    response = connection.getresponse()
    text = response.read().decode()
    if response.status != 200:
        raise http.client.HTTPException(f"{response.status} {text}")
    return text


def hold_lease(agent, instance):
    """Keeps the instance registered for as long as this process runs."""
    while True:
        try:
            with closing(http.client.HTTPConnection(*agent, timeout=10)) as connection:
                connection.connect()
                # An instance has its agent's address by default. That is wrong if the agent runs on
                # another host or in another container.
                address = connection.sock.getsockname()[0]
                if ipaddress.ip_address(address).is_loopback:
                    address = ""
                send(connection, "PUT", "/v1/paceline/lease", {"Service": {**instance, "Address": address}})
                log.info("registered %s", instance["ID"])
                while True:
                    # The agent holds each renewal for 5 s. If this process is killed, the kernel
                    # closes the connection, and the agent removes the instance a second later.
                    send(connection, "PUT", f"/v1/paceline/lease/{instance['ID']}")
        except (OSError, http.client.HTTPException) as error:
            log.warning("could not hold the lease; retrying in 1 s: %s", error)
            time.sleep(1)


def deregister(agent, instance):
    """Removes the instance now. If that fails, it is removed when its lease ends."""
    connection = http.client.HTTPConnection(*agent, timeout=2)
    with closing(connection), suppress(OSError, http.client.HTTPException):
        send(connection, "PUT", f"/v1/agent/service/deregister/{instance['ID']}")


def find(nameserver, service):
    """Returns the IP address, the port and the metadata of one healthy instance."""
    resolver = dns.resolver.Resolver(configure=False)
    resolver.nameservers = [socket.gethostbyname(nameserver[0])]
    resolver.port = nameserver[1]

    name = f"_{service}._tcp.service.consul."
    srv = random.choice(list(resolver.resolve(name, "SRV")))
    for txt in resolver.resolve(name, "TXT"):
        # Each instance has one TXT record, which names the target and port of its SRV record.
        meta = dict(string.decode().partition("=")[::2] for string in txt.strings)
        if (dns.name.from_text(meta["srv-target"]), int(meta["srv-port"])) == (srv.target, srv.port):
            return resolver.resolve(srv.target, "A")[0].address, srv.port, meta
    raise LookupError(f"{service} changed between the two queries")


def keep_calling(nameserver, service):
    """Calls the service once a second, at the path that its metadata gives."""
    while True:
        try:
            address, port, meta = find(nameserver, service)
            with closing(http.client.HTTPConnection(address, port, timeout=2)) as connection:
                answer = send(connection, "GET", meta["path"])
            log.info("%s %s at %s:%d says: %s", service, meta["version"], address, port, answer)
        except (dns.resolver.NXDOMAIN, dns.resolver.NoAnswer):
            log.info("%s has no instances", service)
        except (OSError, LookupError, dns.exception.DNSException, http.client.HTTPException) as error:
            log.warning("could not call %s: %s", service, error)
        time.sleep(1)


class Hello(BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200 if self.path == "/hello" else 404)
        self.end_headers()
        self.wfile.write(b"hello")

    def log_message(self, *args):
        pass


def host_and_port(text):
    host, _, port = text.rpartition(":")
    return host, int(port)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("name", help="name of this service")
    parser.add_argument("--call", metavar="SERVICE", help="service to call once a second")
    parser.add_argument("--http", type=host_and_port, default="127.0.0.1:8500", help="HTTP address of the agent")
    parser.add_argument("--dns", type=host_and_port, default="127.0.0.1:8600", help="DNS address of the agent")
    args = parser.parse_args()
    logging.basicConfig(level=logging.INFO, format="%(asctime)s %(message)s")

    server = ThreadingHTTPServer(("", 0), Hello)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    if args.call:
        threading.Thread(target=keep_calling, args=(args.dns, args.call), daemon=True).start()

    instance = {
        "Name": args.name,
        "ID": f"{args.name}-{server.server_port}",
        "Port": server.server_port,
        "Meta": {"path": "/hello", "version": "1.0"},
    }
    for stop in (signal.SIGINT, signal.SIGTERM):
        signal.signal(stop, lambda *_: sys.exit())
    try:
        hold_lease(args.http, instance)
    finally:
        deregister(args.http, instance)


if __name__ == "__main__":
    main()
