# promtool test rules alerts-test.yaml
#
# Each test includes series that must fire the alert and series that must not.
rule_files: [../helm/paceline/files/alerts.yaml]
tests:
  - name: a service fails its checks, and another loses its hosts, of which Prometheus still reaches one
    interval: 1m
    input_series:
      - {series: 'paceline_service_instances{job="east", instance="a", service="billing", status="passing"}', values: 1 0x7}
      - {series: 'paceline_service_instances{job="east", instance="a", service="billing", status="warning"}', values: 0x8}
      - {series: 'paceline_service_instances{job="east", instance="a", service="billing", status="critical"}', values: 0 1x7}
      - {series: 'paceline_service_instances{job="east", instance="a", service="mail", status="passing"}', values: 1 0x7}
      - {series: 'paceline_service_instances{job="east", instance="a", service="mail", status="warning"}', values: 0x8}
      - {series: 'paceline_service_instances{job="east", instance="a", service="mail", status="lost"}', values: 0 1x7}
      - {series: 'paceline_service_instances{job="east", instance="gone", service="mail", status="passing"}', values: 1 stale}
      - {series: 'paceline_service_instances{job="east", instance="gone", service="mail", status="warning"}', values: 0 stale}
      - {series: 'paceline_service_instances{job="east", instance="isolated", service="mail", status="passing"}', values: 1x8}
      - {series: 'paceline_gossip_members{job="east", instance="isolated", status="alive"}', values: 4 1x7}
      - {series: 'paceline_gossip_members{job="east", instance="a", status="alive"}', values: 4 2x7}
      - {series: 'paceline_service_instances{job="east", instance="loading", service="mail", status="passing"}', values: 1x8}
      - {series: 'paceline_catalog_freshness{job="east", instance="loading", state="stale"}', values: 0 1x7}
      - {series: 'paceline_catalog_freshness{job="east", instance="a", state="stale"}', values: 0x8}
    alert_rule_test:
      - {alertname: PacelineServiceDown, eval_time: 2m, exp_alerts: []}
      - alertname: PacelineServiceDown
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: critical, job: east, service: billing}
            exp_annotations:
              summary: billing has no healthy instance in east.
              runbook_url: docs/guide/troubleshooting.md#pacelineservicedown
          - exp_labels: {severity: critical, job: east, service: mail}
            exp_annotations:
              summary: mail has no healthy instance in east.
              runbook_url: docs/guide/troubleshooting.md#pacelineservicedown

  - name: a restart, a scale-down to zero, maintenance mode, and a single isolated agent
    interval: 1m
    input_series:
      - {series: 'paceline_service_instances{job="east", instance="a", service="restarted", status="passing"}', values: 1 0 0 1x5}
      - {series: 'paceline_service_instances{job="east", instance="a", service="restarted", status="warning"}', values: 0x8}
      - {series: 'paceline_service_instances{job="east", instance="a", service="restarted", status="critical"}', values: 0 1 1 0x5}
      - {series: 'paceline_service_instances{job="east", instance="a", service="retired", status="passing"}', values: 2 1 stale}
      - {series: 'paceline_service_instances{job="east", instance="a", service="retired", status="warning"}', values: 0 0 stale}
      - {series: 'paceline_service_instances{job="east", instance="a", service="paused", status="passing"}', values: 0x8}
      - {series: 'paceline_service_instances{job="east", instance="a", service="paused", status="warning"}', values: 0x8}
      - {series: 'paceline_service_instances{job="east", instance="a", service="paused", status="maintenance"}', values: 1x8}
      - {series: 'paceline_service_instances{job="east", instance="a", service="fine", status="passing"}', values: 0x8}
      - {series: 'paceline_service_instances{job="east", instance="a", service="fine", status="warning"}', values: 1x8}
      - {series: 'paceline_service_instances{job="east", instance="isolated", service="fine", status="passing"}', values: 0x8}
      - {series: 'paceline_service_instances{job="east", instance="isolated", service="fine", status="warning"}', values: 0x8}
      - {series: 'paceline_service_instances{job="east", instance="isolated", service="fine", status="lost"}', values: 1x8}
    alert_rule_test:
      - {alertname: PacelineServiceDown, eval_time: 2m, exp_alerts: []}
      - {alertname: PacelineServiceDown, eval_time: 3m, exp_alerts: []}
      - {alertname: PacelineServiceDown, eval_time: 8m, exp_alerts: []}

  - name: a zone is lost with its targets, but not a single host, a scale-down or an isolated agent
    interval: 1m
    input_series:
      - {series: 'paceline_gossip_members{job="east", instance="a", status="alive"}', values: 30 20x62}
      - {series: 'paceline_gossip_members{job="east", instance="a", status="failed"}', values: 0 10x62}
      - {series: 'paceline_gossip_members{job="east", instance="lost", status="alive"}', values: 30 stale}
      - {series: 'paceline_gossip_members{job="east", instance="lost", status="failed"}', values: 0 stale}
      - {series: 'paceline_gossip_members{job="west", instance="a", status="alive"}', values: 29x8}
      - {series: 'paceline_gossip_members{job="west", instance="a", status="failed"}', values: 0 1x7}
      - {series: 'paceline_gossip_members{job="west", instance="b", status="alive"}', values: 29x8}
      - {series: 'paceline_gossip_members{job="west", instance="b", status="failed"}', values: 0 1x7}
      - {series: 'paceline_gossip_members{job="west", instance="isolated", status="alive"}', values: 1x8}
      - {series: 'paceline_gossip_members{job="west", instance="isolated", status="failed"}', values: 0 29x7}
      - {series: 'paceline_gossip_members{job="north", instance="a", status="alive"}', values: 30 10x7}
      - {series: 'paceline_gossip_members{job="north", instance="a", status="failed"}', values: 0x8}
    alert_rule_test:
      - {alertname: PacelineManyMembersFailed, eval_time: 3m, exp_alerts: []}
      - alertname: PacelineManyMembersFailed
        eval_time: 4m
        exp_alerts:
          - exp_labels: {severity: critical, job: east}
            exp_annotations:
              summary: 33.33% of the members in east have failed.
              runbook_url: docs/guide/troubleshooting.md#pacelinemanymembersfailed
      - {alertname: PacelineManyMembersFailed, eval_time: 62m, exp_alerts: []}

  - name: a file stays invalid, and another is corrected at once
    interval: 1m
    input_series:
      - {series: 'paceline_agent_file_errors{node="a"}', values: 1x6}
      - {series: 'paceline_agent_file_errors{node="b"}', values: 1 0x5}
    alert_rule_test:
      - {alertname: PacelineInvalidFile, eval_time: 4m, exp_alerts: []}
      - alertname: PacelineInvalidFile
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, node: a}
            exp_annotations:
              summary: a cannot apply a service, token or configuration file.
              runbook_url: docs/guide/troubleshooting.md#pacelineinvalidfile

  - name: an agent is down, not a restarted one or another program
    interval: 1m
    input_series:
      - {series: 'up{job="paceline", instance="a:8500"}', values: 0x10}
      - {series: 'up{job="paceline", instance="b:8500"}', values: 1 0 0 1x7}
      - {series: 'up{job="web", instance="c:80"}', values: 0x10}
    alert_rule_test:
      - {alertname: PacelineAgentDown, eval_time: 4m, exp_alerts: []}
      - alertname: PacelineAgentDown
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, job: paceline, instance: "a:8500"}
            exp_annotations:
              summary: Prometheus cannot scrape the agent at a:8500.
              runbook_url: docs/guide/troubleshooting.md#pacelineagentdown

  - name: all targets have vanished, not just one
    interval: 1m
    input_series:
      - {series: 'paceline_gossip_health_score{node="a"}', values: 0 stale}
      - {series: 'paceline_gossip_health_score{node="b"}', values: 0x14 stale}
    alert_rule_test:
      - {alertname: PacelineMetricsMissing, eval_time: 24m, exp_alerts: []}
      - alertname: PacelineMetricsMissing
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: Prometheus has no metrics from any Paceline member.
              runbook_url: docs/guide/troubleshooting.md#pacelinemetricsmissing

  - name: applications that use Consul without gossip have metrics too
    interval: 1m
    input_series:
      - {series: 'paceline_consul_requests_total{node="a"}', values: 1+1x15}
    alert_rule_test:
      - {alertname: PacelineMetricsMissing, eval_time: 15m, exp_alerts: []}

  - name: a certificate enters its last 14 days (1,209,600 s)
    interval: 1m
    input_series:
      - {series: 'paceline_tls_expiry_timestamp_seconds{node="a", use="http", certificate="own"}', values: 1209750x5}
      - {series: 'paceline_tls_expiry_timestamp_seconds{node="a", use="http", certificate="ca"}', values: 31536000x5}
    alert_rule_test:
      - {alertname: PacelineCertificateExpiring, eval_time: 2m, exp_alerts: []}
      - alertname: PacelineCertificateExpiring
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: warning, node: a, use: http, certificate: own}
            exp_annotations:
              summary: The TLS certificate (own) for http on a has less than 14 days of validity left.
              runbook_url: docs/guide/troubleshooting.md#pacelinecertificateexpiring

  - name: each limit counts for 15 minutes, and traffic does not
    interval: 1m
    input_series:
      - {series: 'paceline_catalog_replication_events_total{node="a", event="refused"}', values: 0 0 1x20}
      - {series: 'paceline_catalog_replication_events_total{node="b", event="reservations_refused"}', values: 0 0 1x20}
      - {series: 'paceline_gossip_swim_events_total{node="c", event="members_refused"}', values: 0 0 1x20}
      - {series: 'paceline_mdns_imports_dropped_total{node="e"}', values: 0 0 1x20}
      - {series: 'paceline_catalog_replication_events_total{node="g", event="digests_sent"}', values: 0+9x20}
    alert_rule_test:
      - {alertname: PacelineLimitReached, eval_time: 1m, exp_alerts: []}
      - alertname: PacelineLimitReached
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: warning, node: a}
            exp_annotations:
              summary: a has rejected members or instances because of a limit.
              runbook_url: docs/guide/troubleshooting.md#pacelinelimitreached
          - exp_labels: {severity: warning, node: b}
            exp_annotations:
              summary: b has rejected members or instances because of a limit.
              runbook_url: docs/guide/troubleshooting.md#pacelinelimitreached
          - exp_labels: {severity: warning, node: c}
            exp_annotations:
              summary: c has rejected members or instances because of a limit.
              runbook_url: docs/guide/troubleshooting.md#pacelinelimitreached
          - exp_labels: {severity: warning, node: e}
            exp_annotations:
              summary: e has rejected members or instances because of a limit.
              runbook_url: docs/guide/troubleshooting.md#pacelinelimitreached
      - {alertname: PacelineLimitReached, eval_time: 18m, exp_alerts: []}

  - name: a catalog that fills up warns before anything is rejected
    interval: 1m
    input_series:
      - {series: 'paceline_heap_share_utilization_percent{node="a", share="replicas"}', values: 75x10}
      - {series: 'paceline_heap_share_utilization_percent{node="a", share="members"}', values: 65x10}
    alert_rule_test:
      - {alertname: PacelineLimitAlmostReached, eval_time: 1m, exp_alerts: []}
      - alertname: PacelineLimitAlmostReached
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, node: a, share: replicas}
            exp_annotations:
              summary: The replicas heap share on a is at 75% of its limit.
              runbook_url: docs/guide/troubleshooting.md#pacelinelimitalmostreached

  - name: the first bug counts, and the fault of a peer does not
    interval: 1m
    input_series:
      - {series: 'paceline_gossip_faults_total{node="a", kind="bug: packet handler"}', values: _ _ 1}
      - {series: 'paceline_http_faults_total{node="b", kind="bug: request handler"}', values: _ _ 1}
      - {series: 'paceline_dns_internal_errors_total{node="c"}', values: 0 0 1}
      - {series: 'paceline_gossip_faults_total{node="d", kind="malformed packet: TOO_LARGE"}', values: 1 2 3}
    alert_rule_test:
      - {alertname: PacelineInternalError, eval_time: 1m, exp_alerts: []}
      - alertname: PacelineInternalError
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: info, node: a}
            exp_annotations:
              summary: a has hit a bug in Paceline since it started.
              runbook_url: docs/guide/troubleshooting.md#pacelineinternalerror
          - exp_labels: {severity: info, node: b}
            exp_annotations:
              summary: b has hit a bug in Paceline since it started.
              runbook_url: docs/guide/troubleshooting.md#pacelineinternalerror
          - exp_labels: {severity: info, node: c}
            exp_annotations:
              summary: c has hit a bug in Paceline since it started.
              runbook_url: docs/guide/troubleshooting.md#pacelineinternalerror

  - name: a failed member is one alert for its cluster, and one that left or failed long ago is none
    interval: 1m
    input_series:
      - {series: 'paceline_gossip_members{node="a", job="east", status="failed"}', values: 0 1x11 0}
      - {series: 'paceline_gossip_members{node="b", job="east", status="failed"}', values: 0 1x11 0}
      - {series: 'paceline_gossip_members{node="c", job="west", status="failed"}', values: 3x13}
      - {series: 'paceline_gossip_members{node="c", job="west", status="left"}', values: 2x13}
    alert_rule_test:
      - {alertname: PacelineMembersFailed, eval_time: 10m, exp_alerts: []}
      - alertname: PacelineMembersFailed
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: warning, job: east}
            exp_annotations:
              summary: "Failed members in east: 1."
              runbook_url: docs/guide/troubleshooting.md#pacelinemembersfailed
      - {alertname: PacelineMembersFailed, eval_time: 13m, exp_alerts: []}

  - name: two agents have not found each other, and members that are not scraped do no harm
    interval: 1m
    input_series:
      - {series: 'paceline_gossip_members{node="a", job="east", status="alive"}', values: 1x6}
      - {series: 'paceline_gossip_members{node="b", job="east", status="alive"}', values: 1x6}
      - {series: 'paceline_gossip_members{node="c", job="west", status="alive"}', values: 9x6}
      - {series: 'paceline_gossip_members{node="d", job="west", status="alive"}', values: 9x6}
      - {series: 'paceline_gossip_members{node="e", job="north", status="alive"}', values: 1x6}
    alert_rule_test:
      - {alertname: PacelineClusterSplit, eval_time: 4m, exp_alerts: []}
      - alertname: PacelineClusterSplit
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, job: east}
            exp_annotations:
              summary: An agent in east sees fewer alive members (1) than there are running agents.
              runbook_url: docs/guide/troubleshooting.md#pacelineclustersplit

  - name: a member refutes every minute, not just once
    interval: 1m
    input_series:
      - {series: 'paceline_gossip_swim_events_total{node="a", event="refutations"}', values: 0+1x10}
      - {series: 'paceline_gossip_swim_events_total{node="b", event="refutations"}', values: 0 1x9}
    alert_rule_test:
      - {alertname: PacelineMemberFlapping, eval_time: 3m, exp_alerts: []}
      - alertname: PacelineMemberFlapping
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, node: a, event: refutations}
            exp_annotations:
              summary: a is repeatedly suspected or declared dead, although it is running.
              runbook_url: docs/guide/troubleshooting.md#pacelinememberflapping

  - name: the health score stays high, not just for a moment
    interval: 1m
    input_series:
      - {series: 'paceline_gossip_health_score{node="a"}', values: 2x12}
      - {series: 'paceline_gossip_health_score{node="b"}', values: 7 0x11}
    alert_rule_test:
      - {alertname: PacelineMemberSlow, eval_time: 9m, exp_alerts: []}
      - alertname: PacelineMemberSlow
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, node: a}
            exp_annotations:
              summary: a is missing acks because its process or network is slow.
              runbook_url: docs/guide/troubleshooting.md#pacelinememberslow

  - name: probes keep needing TCP, not just once
    interval: 1m
    input_series:
      - {series: 'paceline_gossip_swim_events_total{node="a", event="probes_acked_by_tcp"}', values: 0+3x20}
      - {series: 'paceline_gossip_swim_events_total{node="b", event="probes_acked_by_tcp"}', values: 0 1x19}
    alert_rule_test:
      - {alertname: PacelineUdpBlocked, eval_time: 15m, exp_alerts: []}
      - alertname: PacelineUdpBlocked
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: warning, node: a, event: probes_acked_by_tcp}
            exp_annotations:
              summary: a can only reach a member over TCP.
              runbook_url: docs/guide/troubleshooting.md#pacelineudpblocked

  - name: a peer keeps using another key, not just during a rotation
    interval: 1m
    input_series:
      - {series: 'paceline_gossip_faults_total{node="a", kind="malformed stream: UNDECRYPTABLE"}', values: 1+4x20}
      - {series: 'paceline_gossip_faults_total{node="a", kind="malformed packet: UNDECRYPTABLE"}', values: 1+4x20}
      - {series: 'paceline_gossip_faults_total{node="b", kind="malformed packet: UNDECRYPTABLE"}', values: 1 5 9x18}
      - {series: 'paceline_gossip_faults_total{node="c", kind="malformed packet: TOO_LARGE"}', values: 1+4x20}
    alert_rule_test:
      - {alertname: PacelineUndecryptableGossip, eval_time: 15m, exp_alerts: []}
      - alertname: PacelineUndecryptableGossip
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: warning, node: a}
            exp_annotations:
              summary: a keeps receiving gossip that none of its keys can decrypt.
              runbook_url: docs/guide/troubleshooting.md#pacelineundecryptablegossip

  - name: a queue stays long, not just in a burst
    interval: 1m
    input_series:
      - {series: 'paceline_gossip_queued{node="a", queue="events"}', values: 1500x6}
      - {series: 'paceline_gossip_queued{node="b", queue="membership"}', values: 3000 2000 10x4}
    alert_rule_test:
      - {alertname: PacelineBroadcastBacklog, eval_time: 4m, exp_alerts: []}
      - alertname: PacelineBroadcastBacklog
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, node: a, queue: events}
            exp_annotations:
              summary: a has 1500 broadcasts in its events queue.
              runbook_url: docs/guide/troubleshooting.md#pacelinebroadcastbacklog

  - name: a catalog stays stale or unknown, not just during startup
    interval: 1m
    input_series:
      - {series: 'paceline_catalog_freshness{node="a", state="stale"}', values: 1x3}
      - {series: 'paceline_catalog_freshness{node="b", state="unknown"}', values: 1x3}
      - {series: 'paceline_catalog_freshness{node="c", state="unknown"}', values: 1 0x2}
      - {series: 'paceline_catalog_freshness{node="d", state="current"}', values: 1x3}
    alert_rule_test:
      - {alertname: PacelineCatalogNotCurrent, eval_time: 1m, exp_alerts: []}
      - alertname: PacelineCatalogNotCurrent
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: critical, node: a, state: stale}
            exp_annotations:
              summary: The catalog on a is stale.
              runbook_url: docs/guide/troubleshooting.md#pacelinecatalognotcurrent
          - exp_labels: {severity: critical, node: b, state: unknown}
            exp_annotations:
              summary: The catalog on b is unknown.
              runbook_url: docs/guide/troubleshooting.md#pacelinecatalognotcurrent

  - name: many queries get SERVFAIL, not a few, and NXDOMAIN is not a failure
    interval: 1m
    input_series:
      - {series: 'paceline_dns_queries_total{node="a", transport="udp"}', values: 0+60x12}
      - {series: 'paceline_dns_queries_total{node="a", transport="tcp"}', values: 0+60x12}
      - {series: 'paceline_dns_errors_total{node="a", rcode="servfail"}', values: 0+30x12}
      - {series: 'paceline_dns_queries_total{node="b", transport="udp"}', values: 0+60x12}
      - {series: 'paceline_dns_errors_total{node="b", rcode="servfail"}', values: 0+1x12}
      - {series: 'paceline_dns_errors_total{node="b", rcode="nxdomain"}', values: 0+50x12}
      - {series: 'paceline_dns_queries_total{node="idle", transport="udp"}', values: 0x12}
      - {series: 'paceline_dns_errors_total{node="idle", rcode="servfail"}', values: 0x12}
    alert_rule_test:
      - {alertname: PacelineDnsFailing, eval_time: 10m, exp_alerts: []}
      - alertname: PacelineDnsFailing
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: critical, node: a}
            exp_annotations:
              summary: a answers 25% of DNS queries with SERVFAIL.
              runbook_url: docs/guide/troubleshooting.md#pacelinednsfailing

  - name: registration keeps failing, not just while a server restarts
    interval: 1m
    input_series:
      - {series: 'paceline_consul_registered{node="a"}', values: 0x6}
      - {series: 'paceline_consul_registered{node="b"}', values: 0 0 1x4}
    alert_rule_test:
      - {alertname: PacelineConsulNotRegistered, eval_time: 4m, exp_alerts: []}
      - alertname: PacelineConsulNotRegistered
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, node: a}
            exp_annotations:
              summary: a cannot register all of its services in Consul.
              runbook_url: docs/guide/troubleshooting.md#pacelineconsulnotregistered

  - name: Consul's data is older than two minutes
    interval: 1m
    input_series:
      - {series: 'paceline_consul_staleness_seconds{node="a"}', values: 0+60x3}
      - {series: 'paceline_consul_staleness_seconds{node="b"}', values: 0 0 0 30}
    alert_rule_test:
      - {alertname: PacelineConsulStale, eval_time: 2m, exp_alerts: []}
      - alertname: PacelineConsulStale
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: warning, node: a}
            exp_annotations:
              summary: a is serving Consul data that is 3m 0s old.
              runbook_url: docs/guide/troubleshooting.md#pacelineconsulstale
