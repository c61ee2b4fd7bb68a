"""An agent process on a host of the network, and its HTTP and DNS clients."""
import asyncio
import json
import re
import socket
import struct
import time

from network import end_with_parent

WAIT_SECONDS_MAX = 120
QUERY_SECONDS_MAX = 2


async def until(what, condition, period=0.1):
    """Polls an asynchronous condition, and returns the time at which it held."""
    deadline = time.monotonic() + WAIT_SECONDS_MAX
    while not await condition():
        if time.monotonic() > deadline:
            raise TimeoutError(f'waited {WAIT_SECONDS_MAX} s for {what}')
        await asyncio.sleep(period)
    return time.monotonic()


class Agent:
    def __init__(self, name, datacenter, host, command, log):
        self.name, self.datacenter, self.host, self.command, self.log = name, datacenter, host, command, log
        self.process = self.reader = None
        self.failures = {}  # by member: when this agent logged its last failure

    async def start(self):
        def prepare():
            self.host.enter()
            end_with_parent()

        pipe = asyncio.subprocess.PIPE
        self.process = await asyncio.create_subprocess_exec(*self.command, stdout=pipe, stderr=pipe, preexec_fn=prepare)
        self.reader = asyncio.create_task(self.read_log())
        if b' is up: ' not in await self.process.stdout.readline():
            await self.kill()
            raise RuntimeError(f'could not start {self.name}; see {self.log}')

    async def read_log(self):
        with open(self.log, 'ab', buffering=0) as copy:
            async for line in self.process.stderr:
                if failed := re.search(rb'member-failed: (\S+)', line):
                    self.failures[failed[1].decode()] = time.monotonic()
                copy.write(line)

    async def kill(self):
        if self.process and self.process.returncode is None:
            self.process.kill()
            await asyncio.gather(self.process.wait(), self.reader)

    async def detection(self, member, since):
        """When this agent declared the member dead."""
        async def detected():
            return self.failures.get(member.name, 0) > since

        await until(f'{self.name} to detect the failure of {member.name}', detected)
        return self.failures[member.name]

    async def http(self, method, path, body=''):
        """Returns the decoded body, and the index for a blocking query."""
        loop = asyncio.get_running_loop()
        with self.host.socket(socket.SOCK_STREAM) as client:
            await loop.sock_connect(client, ('127.0.0.1', 8500))
            await loop.sock_sendall(client, f'{method} /v1/{path} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n'
                                            f'Content-Length: {len(body)}\r\n\r\n{body}'.encode())
            response = b''
            while part := await loop.sock_recv(client, 65536):
                response += part
        head, _, content = response.decode().partition('\r\n\r\n')
        if not head.startswith('HTTP/1.1 200'):
            raise RuntimeError(f'{method} {path} failed at {self.name}: {content}')
        index = re.search(r'(?i)x-consul-index: (\d+)', head)
        return json.loads(content or 'null'), index and index[1]

    async def status(self):
        return (await self.http('GET', 'paceline/datacenters'))[0]

    async def register(self, service, instance):
        """The instance's address is 192.0.2.DATACENTER."""
        body = {'Name': service, 'ID': instance, 'Address': f'192.0.2.{self.datacenter}', 'Port': 80}
        await self.http('PUT', 'agent/service/register', json.dumps(body))

    async def deregister(self, instance):
        await self.http('PUT', f'agent/service/deregister/{instance}')

    async def follow(self, service, datacenter):
        """Yields the instance IDs of a service, at first and after each change."""
        index = 0
        while True:
            instances, index = await self.http('GET', f'catalog/service/{service}?dc=dc{datacenter}&index={index}')
            yield {instance['ServiceID'] for instance in instances}

    async def resolve(self, service):
        """The datacenters of the A records of a service; None if no response arrives."""
        name = b''.join(bytes([len(label)]) + label.encode() for label in [service, 'service', 'consul', ''])
        with self.host.socket(socket.SOCK_DGRAM) as client:
            client.sendto(struct.pack('!6H', 1, 0, 1, 0, 0, 0) + name + struct.pack('!2H', 1, 1), ('127.0.0.1', 8600))
            try:
                response = await asyncio.wait_for(asyncio.get_running_loop().sock_recv(client, 512), QUERY_SECONDS_MAX)
            except OSError:  # a timeout too
                return None
        return {last[0] for last in re.findall(rb'\x00\x04\xc0\x00\x02(.)', response)}  # length 4, 192.0.2.x

    async def resolves(self, service, datacenters, period=0.005):
        """When DNS names exactly these datacenters."""
        async def named():
            return await self.resolve(service) == datacenters

        return await until(f'{self.name} to resolve {service} to {datacenters}', named, period)
