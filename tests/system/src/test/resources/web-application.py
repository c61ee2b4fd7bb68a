"""The application on each host of ProductionHostsIT.

It registers itself as "web" once, at its start, and serves a health check. It then looks up "web"
and "db" in three ways, and prints a line "WAY SERVICE RESULT" for each lookup. The result is the
sorted addresses, "unavailable: ..." if the client may try again, or "wrong: ...". The addresses
are followed by " stale" if the agent has marked its answer so.
"""

import http.client
import http.server
import json
import pathlib
import socket
import ssl
import threading
import time
import urllib.error
import urllib.request

import dns.edns
import dns.exception
import dns.message
import dns.query
import dns.rcode

TIMEOUT_SECONDS = 10
TLS = ssl.create_default_context(cafile="ca.pem")


class Health(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()

    def log_message(self, *unused):
        pass


def call_agent(method, path, body=None):
    token = next(file for file in map(pathlib.Path, ("web-consul.token", "web.token")) if file.exists())
    headers = {"X-Consul-Token": token.read_text().strip()}
    request = urllib.request.Request("https://127.0.0.1:8500" + path, body, headers, method=method)
    with urllib.request.urlopen(request, timeout=TIMEOUT_SECONDS, context=TLS) as response:
        return response.read(), response.headers


def by_resolver(service):
    return socket.gethostbyname_ex(service + ".service.consul.")[2], False


def by_dns(service):
    query = dns.message.make_query(service + ".service.consul", "A", use_edns=0)
    with socket.socket(type=socket.SOCK_DGRAM) as udp:
        udp.connect(("127.0.0.1", 8600))  # so that a closed port is an error, and not a timeout
        udp.setblocking(False)
        response = dns.query.udp(query, "127.0.0.1", TIMEOUT_SECONDS, 8600, sock=udp)
    if response.rcode() == dns.rcode.SERVFAIL:
        raise OSError("SERVFAIL")
    stale = any(option.otype == dns.edns.EDE for option in response.options)
    return [record.address for records in response.answer for record in records], stale


def by_https(service):
    body, headers = call_agent("GET", f"/v1/health/service/{service}?passing")
    addresses = [one["Service"]["Address"] or one["Node"]["Address"] for one in json.loads(body)]
    return addresses, headers["X-Consul-KnownLeader"] == "false"


def result(lookup, service):
    try:
        addresses, stale = lookup(service)
        return (",".join(sorted(addresses)) or "wrong: no instance") + (" stale" if stale else "")
    except urllib.error.HTTPError as e:
        return f"{'unavailable' if e.code >= 500 else 'wrong'}: {e.code} {e.read()}"
    except (OSError, http.client.HTTPException, dns.exception.Timeout) as e:
        return f"unavailable: {e!r}"


def repeat(way, lookup):
    while True:
        for service in ("web", "db"):
            print(f"{way} {service} {result(lookup, service)}\n", end="", flush=True)
            time.sleep(0.3 if lookup is by_https else 0.1)  # a handshake is expensive


server = http.server.HTTPServer(("127.0.0.1", 8080), Health)
check = {"HTTP": "http://127.0.0.1:8080/", "Interval": "2s", "Timeout": "10s"}
registration = {"Name": "web", "Port": 8080, "Check": check}
call_agent("PUT", "/v1/agent/service/register", json.dumps(registration).encode())
for way_and_lookup in {"resolver": by_resolver, "dns": by_dns, "https": by_https}.items():
    threading.Thread(target=repeat, args=way_and_lookup, daemon=True).start()
server.serve_forever()
