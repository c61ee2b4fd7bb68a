"""Talks to Paceline and Consul agents through the HTTP and DNS interfaces that they share."""
import json
import socket
import struct
import urllib.request

from .programs import consul_agent, paceline_agent
from .trial import await_true

SERVICES = 100
SERVER_CORE = ('taskset', '-c', '0')
CLIENT_CORE = ('taskset', '-c', '1')
SOA, SRV = 6, 33
_CLIENT = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def request(ip, path, body=None):
    """Sends a GET request, or a PUT request if there is a body, and returns the response headers."""
    data = None if body is None else json.dumps(body).encode()
    with _CLIENT.open(urllib.request.Request(f'http://{ip}:8500{path}', data, method='PUT' if data else 'GET'), timeout=60) as response:
        response.read()
        return response.headers


def read(ip, path):
    with _CLIENT.open(f'http://{ip}:8500{path}', timeout=60) as response:
        return json.load(response)


def await_result(ip, path, condition):
    """Repeats a blocking query until its result meets the condition. The path must already have a parameter."""
    index = 0
    while True:
        with _CLIENT.open(f'http://{ip}:8500{path}&index={index}', timeout=60) as response:
            index = response.headers['X-Consul-Index']
            if condition(json.load(response)):
                return


def count_answers(ip, name, record_type):
    question = b''.join(bytes([len(label)]) + label for label in name.encode().split(b'.')) + struct.pack('!xHH', record_type, 1)
    with socket.socket(type=socket.SOCK_DGRAM) as client:
        client.settimeout(1)
        client.connect((ip, 8600))
        client.send(struct.pack('!6H', 1, 0, 1, 0, 0, 0) + question)
        return struct.unpack_from('!6H', client.recv(4096))[3]


def srv_name(service):
    return f'_svc{service}._tcp.service.consul'


def addresses(service):
    return f'10.0.{service}.1', f'10.0.{service}.2'


def resolves(ip, service):
    return count_answers(ip, srv_name(service), SRV) == len(addresses(service))


def register(ip, service, address, port=8080):
    request(ip, '/v1/agent/service/register',
            {'Name': f'svc{service}', 'ID': address, 'Address': address, 'Port': port, 'Tags': ['v1', 'blue'], 'Meta': {'version': '2'}})


def await_catalog(ip):
    await_true(f'the catalog of {ip}', lambda: request(ip, '/v1/catalog/nodes'))


def start_with_services(trial, product, ip):
    """Starts a Paceline agent or a Consul server on the server core, and registers the sample services."""
    consul = consul_agent(ip, '-dev', '-hcl=limits{http_max_conns_per_client=10000} dns_config{use_cache=true}')
    process = trial.start(ip, [*SERVER_CORE, *(consul if product == 'consul' else paceline_agent(ip))])
    await_catalog(ip)
    for service in range(SERVICES):
        for address in addresses(service):
            register(ip, service, address)
    await_true(f'the services of {ip}', lambda: all(resolves(ip, service) for service in range(SERVICES)))
    return process
