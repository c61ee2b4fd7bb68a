# Every field of a service and of a check, for OlderVersionIT. No server listens at these ports.
service:
  name: full
  id: full-1
  tags: [blue, v1]
  address: 127.0.0.1
  tagged_addresses: {wan: {address: 127.0.0.2, port: 2}}
  meta: {city: Zürich}
  port: 1
  weights: {passing: 10, warning: 2}
  enable_tag_override: true
  transport: udp
  zone: eu-1a
  locality: {region: eu, zone: eu-1a}
  warm_up: 30s
  drain: 1h
  check: {id: ttl, name: alive, notes: by hand, status: passing, ttl: 1h, deregister_critical_service_after: 2h}
  checks:
    - id: http
      http: https://127.0.0.1:1/health
      method: POST
      body: ping
      header: {X-Probe: [a, b]}
      disable_redirects: true
      tls_server_name: full.example
      tls_skip_verify: true
      interval: 1h
      timeout: 1s
      success_before_passing: 2
      failures_before_warning: 2
      failures_before_critical: 3
      watch_connection: false
    - {id: tcp, tcp: "127.0.0.1:1", tcp_use_tls: true, interval: 1h}
    - {id: udp, udp: "127.0.0.1:1", interval: 1h}
    - {id: grpc, grpc: "127.0.0.1:1/full", grpc_use_tls: true, interval: 1h}
    - {id: h2ping, h2ping: "127.0.0.1:1", h2ping_use_tls: false, interval: 1h}
check: {id: alias, name: alias, service_id: full-1, alias_node: n0, alias_service: web-80}
