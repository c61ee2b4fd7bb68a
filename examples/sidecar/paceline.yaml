# An agent and the service beside it, in one file:
#
#   java -jar sidecar/target/paceline.jar agent --config examples/sidecar/paceline.yaml
#   dig @127.0.0.1 -p 8600 _web._tcp.service.consul SRV
#
# Every flag of 'paceline agent --help-all' can be a key here. 'paceline validate --config FILE' checks the file.

# The name must be unique in the cluster. It defaults to the host name.
# node: web-1

# This joins the other members on this host. On several hosts, give every agent the same
# two or three seeds, and the same key from 'paceline keygen'.
join: [localhost]
# join: [10.0.0.1, 10.0.0.2]
# key-file: /etc/paceline/keyring.json

# On several hosts or with Consul, the agent needs a directory to accept registrations over HTTP.
# data-dir: /var/lib/paceline

# To register in Consul and answer from its catalog, list the Consul servers.
# consul: [10.0.0.11:8500, 10.0.0.12:8500, 10.0.0.13:8500]

dns_config:
  # During an outage, answer with the last known instances. With false, the answer is SERVFAIL.
  allow_stale: true

# With false, SIGINT and SIGTERM make the agent leave the cluster, which removes its services at once.
# Set it to true if the service keeps running while the agent restarts.
skip_leave_on_interrupt: false

# The agent applies changes to the services within two seconds.
services:
  - name: web
    port: 8080
    tags: [v1]
    # TXT records show the metadata to every DNS client, so keep secrets out of it.
    meta: {version: "1.4"}
    # DNS returns the instance only once this check passes. To try it, run 'python3 -m http.server 8080'.
    check:
      http: http://127.0.0.1:8080/
      interval: 5s
