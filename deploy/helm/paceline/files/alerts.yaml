# Prometheus alert rules for Paceline. docs/guide/agent.md explains how to install them.
#
# The rules assume one scrape job for each cluster (datacenter), with "paceline" in its name.
# Each runbook_url is a path in the Paceline repository. Prefix it with the URL of your copy.
groups:
  - name: paceline-services
    rules:
      # Several agents report each service. Instances that were deregistered, that are in maintenance, or whose member has left
      # are ignored, so a deployment or scale-down does not fire this alert. An isolated agent still counts its own instances,
      # which no other host can discover, so agents that see at most half as many members as another agent are ignored.
      - alert: PacelineServiceDown
        expr: |
          max by (job, service) (
            sum by (job, instance, service) (paceline_service_instances{status=~"passing|warning"})
              unless on (job, instance) paceline_catalog_freshness{state!="current"} == 1
              unless on (job, instance) 2 * paceline_gossip_members{status="alive"}
                <= on (job) group_left max by (job) (paceline_gossip_members{status="alive"})
          ) == 0
          and max by (job, service) (paceline_service_instances{status=~"critical|lost"}) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.service }} has no healthy instance in {{ $labels.job }}."
          runbook_url: docs/guide/troubleshooting.md#pacelineservicedown

  - name: paceline-agent
    rules:
      - alert: PacelineAgentDown
        expr: up{job=~".*paceline.*"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Prometheus cannot scrape the agent at {{ $labels.instance }}.
          runbook_url: docs/guide/troubleshooting.md#pacelineagentdown

      # A target that is no longer discovered has no "up" series, so none of the other rules would fire.
      - alert: PacelineMetricsMissing
        expr: absent(paceline_gossip_health_score or paceline_consul_requests_total)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Prometheus has no metrics from any Paceline member.
          runbook_url: docs/guide/troubleshooting.md#pacelinemetricsmissing

      - alert: PacelineInvalidFile
        expr: paceline_agent_file_errors > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} cannot apply a service, token or configuration file."
          runbook_url: docs/guide/troubleshooting.md#pacelineinvalidfile

      - alert: PacelineCertificateExpiring
        expr: paceline_tls_expiry_timestamp_seconds - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: The TLS certificate ({{ $labels.certificate }}) for {{ $labels.use }} on {{ $labels.node }} has less than 14 days of validity left.
          runbook_url: docs/guide/troubleshooting.md#pacelinecertificateexpiring

      - alert: PacelineLimitAlmostReached
        expr: paceline_heap_share_utilization_percent > 70
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The {{ $labels.share }} heap share on {{ $labels.node }} is at {{ $value }}% of its limit."
          runbook_url: docs/guide/troubleshooting.md#pacelinelimitalmostreached

      - alert: PacelineLimitReached
        expr: |
          max by (job, instance, node) (
               increase(paceline_catalog_replication_events_total{event=~"refused|reservations_refused"}[15m]) > 0
            or increase(paceline_gossip_swim_events_total{event="members_refused"}[15m]) > 0
            or increase(paceline_mdns_imports_dropped_total[15m]) > 0
          )
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} has rejected members or instances because of a limit."
          runbook_url: docs/guide/troubleshooting.md#pacelinelimitreached

      # A fault counter has no series until its first increment, so increase() would miss the first bug.
      - alert: PacelineInternalError
        expr: |
          max by (job, instance, node) (
               paceline_gossip_faults_total{kind=~"bug:.*"} > 0
            or paceline_http_faults_total{kind=~"bug:.*"} > 0
            or paceline_dns_internal_errors_total > 0
          )
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.node }} has hit a bug in Paceline since it started."
          runbook_url: docs/guide/troubleshooting.md#pacelineinternalerror

  - name: paceline-gossip
    rules:
      # A failed member stays listed for a day unless another member takes its address, so these two alerts count only recent failures.
      - alert: PacelineMembersFailed
        expr: max by (job) (paceline_gossip_members{status="failed"} - min_over_time(paceline_gossip_members{status="failed"}[1h])) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Failed members in {{ $labels.job }}: {{ $value }}."
          runbook_url: docs/guide/troubleshooting.md#pacelinemembersfailed

      # Detects a zone or switch outage, even if Prometheus cannot reach the affected hosts. The median ignores a single isolated agent.
      - alert: PacelineManyMembersFailed
        expr: |
          quantile by (job) (0.5,
              (sum by (job, instance) (paceline_gossip_members{status="failed"}) - sum by (job, instance) (min_over_time(paceline_gossip_members{status="failed"}[1h])))
            / (sum by (job, instance) (paceline_gossip_members{status=~"alive|failed"}) - sum by (job, instance) (min_over_time(paceline_gossip_members{status="failed"}[1h])))
          ) >= 0.2
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the members in {{ $labels.job }} have failed."
          runbook_url: docs/guide/troubleshooting.md#pacelinemanymembersfailed

      - alert: PacelineClusterSplit
        expr: |
          min by (job) (paceline_gossip_members{status="alive"})
            < count by (job) (paceline_gossip_members{status="alive"})
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: An agent in {{ $labels.job }} sees fewer alive members ({{ $value }}) than there are running agents.
          runbook_url: docs/guide/troubleshooting.md#pacelineclustersplit

      - alert: PacelineMemberFlapping
        expr: increase(paceline_gossip_swim_events_total{event="refutations"}[15m]) > 5
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} is repeatedly suspected or declared dead, although it is running."
          runbook_url: docs/guide/troubleshooting.md#pacelinememberflapping

      - alert: PacelineMemberSlow
        expr: avg_over_time(paceline_gossip_health_score[5m]) >= 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} is missing acks because its process or network is slow."
          runbook_url: docs/guide/troubleshooting.md#pacelinememberslow

      - alert: PacelineUdpBlocked
        expr: increase(paceline_gossip_swim_events_total{event="probes_acked_by_tcp"}[5m]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} can only reach a member over TCP."
          runbook_url: docs/guide/troubleshooting.md#pacelineudpblocked

      - alert: PacelineUndecryptableGossip
        expr: |
          sum without (kind) (
            increase(paceline_gossip_faults_total{kind=~"malformed (packet|stream): UNDECRYPTABLE"}[5m])
          ) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} keeps receiving gossip that none of its keys can decrypt."
          runbook_url: docs/guide/troubleshooting.md#pacelineundecryptablegossip

      - alert: PacelineBroadcastBacklog
        expr: paceline_gossip_queued > 1000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} has {{ $value }} broadcasts in its {{ $labels.queue }} queue."
          runbook_url: docs/guide/troubleshooting.md#pacelinebroadcastbacklog

  - name: paceline-catalog
    rules:
      - alert: PacelineCatalogNotCurrent
        expr: paceline_catalog_freshness{state!="current"} == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: The catalog on {{ $labels.node }} is {{ $labels.state }}.
          runbook_url: docs/guide/troubleshooting.md#pacelinecatalognotcurrent

      - alert: PacelineDnsFailing
        expr: |
          sum by (job, instance, node) (rate(paceline_dns_errors_total{rcode="servfail"}[5m]))
            / sum by (job, instance, node) (rate(paceline_dns_queries_total[5m])) > 0.05
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node }} answers {{ $value | humanizePercentage }} of DNS queries with SERVFAIL."
          runbook_url: docs/guide/troubleshooting.md#pacelinednsfailing

  - name: paceline-consul
    rules:
      - alert: PacelineConsulNotRegistered
        expr: paceline_consul_registered == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node }} cannot register all of its services in Consul."
          runbook_url: docs/guide/troubleshooting.md#pacelineconsulnotregistered

      - alert: PacelineConsulStale
        expr: paceline_consul_staleness_seconds > 120
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} is serving Consul data that is {{ $value | humanizeDuration }} old."
          runbook_url: docs/guide/troubleshooting.md#pacelineconsulstale
