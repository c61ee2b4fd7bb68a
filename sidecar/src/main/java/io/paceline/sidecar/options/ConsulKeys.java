package io.paceline.sidecar.options;

import io.paceline.settings.Setting;
import io.paceline.settings.Settings;
import io.paceline.settings.ValueType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Lists the Consul agent's configuration keys (see Consul's {@code agent/config/config.go}) and how
 * Paceline handles each one. The reference documentation is generated from this table.
 */
public final class ConsulKeys {
  /** How Paceline handles a key. */
  enum Use {
    /** The value is copied to a setting unchanged. */
    COPIED("applied"),
    /** {@link ConsulSettings} converts the value, or combines it with others. */
    DERIVED("applied"),
    IRRELEVANT("irrelevant"),
    /** The key is ignored, and the agent logs a warning at startup. */
    UNSUPPORTED("unsupported"),
    /** The agent refuses to start, because ignoring the key would affect security or routing. */
    REFUSED("unsupported, stops the start");

    final String label;

    Use(String label) {
      this.label = label;
    }
  }

  /**
   * A group of keys that are handled the same way.
   *
   * @param keys the key names, with nested keys in dotted notation
   * @param setting the option that the keys map to or, for refused keys, the option to use instead
   * @param harmless a regular expression for the values of an unsupported key that are safe to
   *     ignore
   */
  record Row(
      Use use, List<String> keys, @Nullable Setting<?> setting, String note, String harmless) {
    boolean isApplied() {
      return use == Use.COPIED || use == Use.DERIVED;
    }

    /** Returns whether the value is a map with user-defined keys. */
    boolean isMap() {
      return use == Use.COPIED
          && setting != null
          && setting.type().shape() == ValueType.Shape.PAIRS;
    }

    String description() {
      return isApplied() && setting != null
          ? setting.flag() + (note.isEmpty() ? "" : "; " + note)
          : note;
    }
  }

  /** The keys that define services and checks. */
  public static final List<String> DEFINITIONS = List.of("service", "services", "check", "checks");

  /** The default value of {@code ports.serf_lan}. */
  public static final int SERF_PORT = 8301;

  private static final String OFF = "false|0|-1";

  static final List<Row> ROWS =
      List.of(
          derived(
              String.join(" ", DEFINITIONS), null, "registered, and reloaded when a file changes"),
          copied("node_name", Settings.NODE),
          copied("node_meta", Settings.CONSUL_NODE_META),
          derived("node_id", null, "the node's ID in Consul"),
          derived("datacenter", Settings.DC, ""),
          derived(
              "data_dir",
              null,
              "the agent reads the node ID, keyring and persisted tokens from this directory, but"
                  + " never writes to it; set --data-dir to keep API registrations across"
                  + " restarts"),
          derived(
              "retry_join start_join",
              Settings.JOIN,
              "these hosts are also the default for --consul"),
          derived("bind_addr serf_lan ports.serf_lan", Settings.BIND, ""),
          derived("advertise_addr", Settings.ADVERTISE, ""),
          copied("tagged_addresses", Settings.CONSUL_TAGGED_ADDRESS),
          derived(
              "advertise_addr_{ipv4,ipv6,wan,wan_ipv4,wan_ipv6}",
              Settings.CONSUL_TAGGED_ADDRESS,
              ""),
          derived("encrypt disable_keyring_file", Settings.KEY_FILE, ""),
          derived("encrypt_verify_{incoming,outgoing}", Settings.ENCRYPTION, ""),
          copied("serf_lan_allowed_cidrs", Settings.ALLOW),
          copied("reconnect_timeout", Settings.RECONNECT_TIMEOUT),
          copied("skip_leave_on_interrupt", AgentSettings.SKIP_LEAVE_ON_INTERRUPT),
          copied("leave_on_terminate", AgentSettings.LEAVE_ON_TERMINATE),
          derived("client_addr", null, "the default addresses of --http and --dns"),
          derived("{addresses,ports}.{http,https}", AgentSettings.HTTP, ""),
          derived("{addresses,ports}.dns", Settings.DNS, ""),
          derived("domain alt_domain", Settings.DNS_DOMAIN, ""),
          derived("recursors", Settings.DNS_RECURSOR, ""),
          copied("dns_config.allow_stale", Settings.DNS_ALLOW_STALE),
          copied("dns_config.max_stale", Settings.DNS_MAX_STALE),
          copied("dns_config.node_ttl", Settings.DNS_NODE_TTL),
          copied("dns_config.service_ttl", Settings.DNS_SERVICE_TTL),
          copied("dns_config.only_passing", Settings.DNS_ONLY_PASSING),
          derived("dns_config.soa.min_ttl", Settings.DNS_NEGATIVE_TTL, ""),
          derived(
              "acl.enabled acl_datacenter",
              null,
              "the servers authorize HTTP requests, even if the agent has no token"),
          derived(
              "acl.tokens.agent acl_agent_token",
              Settings.CONSUL_TOKEN_FILE,
              "DNS and catalog reads also use this token if it can read other nodes"),
          derived(
              "acl.tokens.dns",
              null,
              "the token for DNS and catalog reads if the agent token cannot read other nodes"),
          derived("acl.tokens.default acl_token", AgentSettings.CONSUL_DEFAULT_TOKEN_FILE, ""),
          derived(
              "acl.tokens.config_file_service_registration",
              null,
              "the token for services that do not have their own"),
          derived(
              "acl.enable_token_persistence",
              null,
              "the tokens that Consul has persisted take precedence"),
          derived(
              "{,tls.defaults.,tls.internal_rpc.,tls.https.}{ca_file,ca_path,cert_file,key_file}",
              null,
              "used for HTTPS connections to the servers and for the listener on ports.https"),
          derived(
              "{,tls.defaults.,tls.internal_rpc.}{verify_outgoing,verify_server_hostname}",
              null,
              "if true, the servers are called over HTTPS, unless --consul begins with http://"),
          derived(
              "{,tls.defaults.,tls.https.}verify_incoming verify_incoming_https",
              null,
              "if true, ports.https requires a client certificate"),
          derived(
              "enable_local_script_checks enable_script_checks",
              AgentSettings.SCRIPT_CHECKS,
              "the HTTP API never accepts a script"),
          derived("log_level", AgentSettings.LOG_LEVEL, ""),
          derived("log_json", AgentSettings.LOG_FORMAT, ""),
          refused(
              "server bootstrap bootstrap_expect",
              OFF,
              null,
              "Paceline replaces only client agents; keep Consul on this host"),
          refused(
              "auto_encrypt.tls",
              OFF,
              Settings.CONSUL_CERT_FILE,
              "create a certificate with 'consul tls cert create -client', and give --consul-cert-file and --consul-key-file"),
          refused(
              "auto_config.enabled",
              OFF,
              null,
              "set retry_join, encrypt, the tokens and the certificates yourself, because Paceline"
                  + " does not fetch them from the servers"),
          refused("segment partition", "default", null, "keep Consul Enterprise on this host"),
          refused("audit.enabled", OFF, null, "audit the requests at the servers"),
          refused(
              "http_config.{block_endpoints,allow_write_http_from}",
              "",
              AgentSettings.HTTP_ANONYMOUS,
              "restrict the API with --http-anonymous and --http-tokens"),
          refused(
              "translate_wan_addrs",
              OFF,
              null,
              "set it on the servers, which answer for other datacenters"),
          refused(
              "enable_agent_tls_for_checks",
              OFF,
              null,
              "checks use the JVM's trust store and send no client certificate; use a script check"
                  + " if the target requires one"),
          refused(
              "acl.down_policy acl_down_policy",
              "(extend|async)-cache",
              null,
              "the agent keeps using cached ACL decisions during an outage; set it to"
                  + " extend-cache"),
          refused(
              "{,tls.defaults.,tls.internal_rpc.,tls.https.}{tls_min_version,tls_cipher_suites}",
              "tls1[012]|TLSv1_[012]|TLS_AUTO",
              null,
              "TLS 1.2 and 1.3 are enabled; restrict them with the JVM's jdk.tls.disabledAlgorithms"),
          unsupported(
              "connect.enabled ports.{grpc,grpc_tls}",
              OFF,
              "Paceline has no service mesh, and rejects proxies and sidecars; keep Consul on hosts that run them"),
          unsupported("watches", "", "run each handler with 'consul watch' against this agent"),
          unsupported("telemetry", OFF, "scrape /metrics, which has Paceline's metrics"),
          unsupported(
              "ui ui_{config,dir,content_path}",
              OFF,
              "the agent serves its own status page; use Consul's UI on a server"),
          unsupported(
              "log_file log_rotate_{bytes,duration,max_files} enable_syslog pid_file",
              OFF,
              "the agent logs to standard error and writes no PID file; leave both to its supervisor"),
          unsupported("enable_debug", OFF, "give --diagnostics"),
          unsupported("disable_remote_exec", "true", "use SSH instead of 'consul exec'"),
          unsupported(
              "disable_host_node_id",
              "true",
              "set node_id, unless Consul has stored the ID in data_dir"),
          unsupported("gossip_lan", "", "choose the timing with --profile"),
          unsupported("retry_max", OFF, "the agent retries indefinitely; monitor /readyz"),
          unsupported("advertise_reconnect_timeout", "", "give --tag rc_tm=TIME"),
          unsupported(
              "discovery_max_stale", "", "give --consul-consistency and --consul-max-stale"),
          unsupported(
              "dns_config.{a_record_limit,udp_answer_limit}",
              OFF,
              "give --dns-record-limit, which applies to all types of records"),
          unsupported(
              "dns_config.{enable_truncate,enable_additional_node_meta_txt}",
              "true",
              "this cannot be turned off; limit responses with --dns-record-limit"),
          unsupported(
              "dns_config.{disable_compression,recursor_strategy,recursor_timeout,soa.refresh,soa.retry,soa.expire}",
              "false|sequential",
              "this is not configurable; put a DNS forwarder in front of the agent to change it"),
          unsupported(
              "http_config.{response_headers,max_header_bytes} limits.{http_max_conns_per_client,https_handshake_timeout} {default,max}_query_time disable_http_unprintable_char_filter",
              OFF,
              "the HTTP server has its own headers and limits; put a proxy in front of it to change them"),
          unsupported(
              "check_output_max_size discard_check_output check_update_interval",
              OFF,
              "the first 512 bytes of a check's output are published; keep secrets out of it"),
          unsupported(
              "acl.tokens.{agent_recovery,agent_master} acl_agent_master_token",
              "",
              "run 'paceline' commands as the agent's user, or give --http-tokens"),
          unsupported(
              "acl.{token_ttl,policy_ttl,role_ttl} acl_ttl",
              "30s",
              "ACL decisions are cached for 30 s; allow for that when you revoke a token"),
          irrelevant(
              "acl.{default_policy,enable_key_list_policy} acl_{default_policy,enable_key_list_policy}",
              "the servers make all ACL decisions, using their own default policy"),
          irrelevant(
              """
              acl.{enable_token_replication,msp_disable_bootstrap} acl_{master,replication}_token
              acl.tokens.{initial_management,master,replication,managed_service_provider} autopilot
              enable_acl_replication cloud config_entries gossip_wan peering ports.{server,serf_wan}
              primary_{datacenter,gateways,gateways_interval} non_voting_server read_replica segments
              raft_{boltdb,logstore,protocol,snapshot_interval,snapshot_threshold,trailing_logs}
              {reconnect_timeout,retry_interval,retry_join,retry_max,start_join}_wan reporting
              serf_wan_allowed_cidrs server_rejoin_age_max session_ttl_min snapshot_agent
              serf_wan verify_incoming_rpc tls.internal_rpc.verify_incoming
              """,
              "only servers use it"),
          irrelevant(
              """
              addresses.{grpc,grpc_tls} audit auto_config auto_encrypt connect locality tls.grpc xds
              enable_{central_service_config,xds_load_balancing} ports.{proxy,sidecar,expose}_{min,max}_port
              dns_config.prefer_namespace syslog_facility unix_sockets
              tls.https.{verify_outgoing,verify_server_hostname} tls.{defaults,internal_rpc,https}.use_auto_cert
              """,
              "it only tunes a feature that Paceline lacks"),
          irrelevant(
              """
              auto_reload_config cache disable_{anonymous_signature,coordinates,update_check} limits
              dns_config.{use_cache,cache_max_age} experiments http_config.use_cache license_path
              performance protocol rejoin_after_leave retry_interval rpc server_name
              tls_prefer_server_cipher_suites use_streaming_backend
              """,
              "it tunes the internals of a Consul agent"),
          irrelevant(
              """
              ae_interval build_date check_{deregister_interval_min,reap_interval} consul revision
              license_{poll,update}_{base,max}_time segment_{,name_}limit version{,_metadata,_prerelease}
              sync_coordinate_{interval_min,rate_target}
              """,
              "Consul also ignores it in configuration files"));

  static final Map<String, Row> BY_KEY =
      ROWS.stream()
          .flatMap(row -> row.keys.stream().map(key -> Map.entry(key, row)))
          .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));

  private ConsulKeys() {}

  /**
   * Returns the row for a key. If the key has no row of its own, returns the row for the enclosing
   * map or unused section.
   */
  static Optional<Row> find(String key) {
    int dot = key.lastIndexOf('.');
    return BY_KEY.containsKey(key) || dot < 0
        ? Optional.ofNullable(BY_KEY.get(key))
        : find(key.substring(0, dot)).filter(row -> row.isMap() || !row.isApplied());
  }

  /** Returns whether the key contains other keys, as {@code dns_config} does. */
  static boolean isSection(String key) {
    return BY_KEY.keySet().stream().anyMatch(path -> path.startsWith(key + "."));
  }

  /** Returns whether this is a known Consul key or section. */
  public static boolean contains(String key) {
    return find(key).isPresent() || isSection(key);
  }

  private static Row copied(String key, Setting<?> setting) {
    return new Row(Use.COPIED, List.of(key), setting, "", "");
  }

  private static Row derived(String keys, @Nullable Setting<?> setting, String note) {
    return new Row(Use.DERIVED, expand(keys), setting, note, "");
  }

  private static Row refused(
      String keys, String harmless, @Nullable Setting<?> replacement, String remedy) {
    return new Row(Use.REFUSED, expand(keys), replacement, remedy, harmless);
  }

  private static Row unsupported(String keys, String harmless, String remedy) {
    return new Row(Use.UNSUPPORTED, expand(keys), null, remedy, harmless);
  }

  private static Row irrelevant(String keys, String reason) {
    return new Row(Use.IRRELEVANT, expand(keys), null, reason, "");
  }

  /** Splits a whitespace-separated list of keys and applies shell-style brace expansion. */
  private static List<String> expand(String text) {
    List<String> keys = new ArrayList<>();
    for (String word : text.strip().replace('\n', ' ').split(" ", -1)) {
      int open = word.indexOf('{');
      int close = word.indexOf('}');
      if (open < 0) {
        keys.add(word);
        continue;
      }
      for (String option : word.substring(open + 1, close).split(",", -1)) {
        keys.addAll(expand(word.substring(0, open) + option + word.substring(close + 1)));
      }
    }
    return keys;
  }
}
