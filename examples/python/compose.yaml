# Two Python services, each with an agent as its sidecar. The shop service calls the orders service.
name: paceline-python

x-agent: &agent
  image: paceline
  pull_policy: never # see README.md for how to build it
  environment:
    PACELINE_BIND: 0.0.0.0
    PACELINE_JOIN: orders-agent,shop-agent
    PACELINE_DNS: 0.0.0.0:8600
    PACELINE_HTTP: 0.0.0.0:8500
    # No port is published, so only these four containers and their host can connect.
    # In production, use a gossip key and HTTP tokens instead.
    PACELINE_ALLOW_UNENCRYPTED: "true"
    PACELINE_HTTP_ANONYMOUS: read,register:orders,register:shop

services:
  orders:
    build: .
    command: orders --http orders-agent:8500 --dns orders-agent:8600
  orders-agent:
    <<: *agent
    hostname: orders-agent

  shop:
    build: .
    command: shop --call orders --http shop-agent:8500 --dns shop-agent:8600
  shop-agent:
    <<: *agent
    hostname: shop-agent
