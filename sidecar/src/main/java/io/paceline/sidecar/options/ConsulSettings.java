package io.paceline.sidecar.options;

import static io.paceline.sidecar.options.ConsulKeys.SERF_PORT;

import io.paceline.catalog.HostAndPort;
import io.paceline.common.files.FileProblem;
import io.paceline.consul.settings.ConsulAddress;
import io.paceline.gossip.embedded.GossipConfig;
import io.paceline.settings.Setting;
import io.paceline.settings.SettingValues;
import io.paceline.settings.Settings;
import io.paceline.sidecar.options.ConsulKeys.Row;
import io.paceline.sidecar.options.ConsulKeys.Use;
import io.paceline.sidecar.options.ConsulValues.Finding;
import java.io.File;
import java.io.IOException;
import java.net.BindException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Derives the agent's settings from a Consul configuration. With {@code --consul-config-dir}, it
 * also applies the Consul client agent's defaults. Explicit Paceline settings take precedence, so a
 * flag can override a Consul value that is unusable.
 */
final class ConsulSettings {

  /**
   * A placeholder address for listeners that the Consul configuration disables. It is needed
   * because the agent always runs one listener of each kind.
   */
  private static final String UNUSED_PORT = "127.0.0.1:0";

  private final ConsulValues consul;
  private final Map<Setting<?>, List<String>> given;
  private final boolean replacesAgent;
  private final Map<Setting<?>, List<String>> derived = new LinkedHashMap<>();
  private final List<Finding> findings;
  private final List<Exception> failures = new ArrayList<>();

  ConsulSettings(ConsulValues consul, Map<Setting<?>, List<String>> given) {
    this.consul = consul;
    this.given = Map.copyOf(given);
    replacesAgent = given.containsKey(AgentSettings.CONSUL_CONFIG_DIR);
    findings = new ArrayList<>(consul.findings(given.keySet()));

    for (Row row : ConsulKeys.ROWS) {
      if (row.use() == Use.COPIED && row.setting() != null) {
        String key = row.keys().get(0);
        put(
            row.setting(),
            switch (row.setting().type().shape()) {
              case PAIRS -> pairs(consul.map(key));
              case LIST -> consul.list(key);
              case SINGLE, SWITCH -> consul.text(key).stream().toList();
            });
      }
    }
    node();
    gossip();
    dns();
    derive(AgentSettings.HTTP, this::http);
    if (replacesAgent) {
      clientDefaults();
      inspectDirectories();
    }
    serverTls();
    tokens();
  }

  /** Returns the raw values of the derived settings, including secrets. */
  Map<Setting<?>, List<String>> texts() {
    return derived;
  }

  List<Finding> findings() {
    return findings;
  }

  /**
   * Returns messages for the keys in the given category. Keys with the same remedy share one
   * message.
   */
  List<String> messages(Use use) {
    Map<String, String> keys = new LinkedHashMap<>();
    findings.stream()
        .filter(finding -> finding.use() == use)
        .forEach(finding -> keys.merge(finding.note(), finding.key(), (a, b) -> a + ", " + b));
    return keys.entrySet().stream()
        .map(
            group ->
                "unsupported in Consul's configuration: "
                    + group.getValue()
                    + ": "
                    + group.getKey())
        .toList();
  }

  /**
   * Checks that the agent can start with this configuration, and throws the first error if it
   * cannot.
   */
  void requireUsable() throws IOException {
    List<String> refused = messages(Use.REFUSED);
    if (!refused.isEmpty()) {
      throw new IllegalArgumentException(
          refused.get(0) + "; to start without it, turn the key off there or in the --config file");
    }
    if (!failures.isEmpty()) {
      if (failures.get(0) instanceof IOException unavailable) {
        throw unavailable;
      }
      throw (IllegalArgumentException) failures.get(0);
    }
  }

  // Node and gossip settings.

  private void node() {
    put(Settings.DC, consul.text("datacenter").map(name -> name.toLowerCase(Locale.ROOT)));
    derive(Settings.CONSUL_TAGGED_ADDRESS, this::taggedAddresses);
    List<String> tags = effective(Settings.TAG);
    if (tags.stream().noneMatch(tag -> tag.startsWith("id="))) {
      consul
          .text("node_id")
          .or(() -> stored("node-id").map(ConsulSettings::read))
          .map(id -> "id=" + id.strip().toLowerCase(Locale.ROOT))
          .ifPresent(id -> derived.put(Settings.TAG, concat(tags, List.of(id))));
    }
    if (consul.flag(false, "enable_local_script_checks")
        || consul.flag(false, "enable_script_checks")) {
      put(AgentSettings.SCRIPT_CHECKS, "true");
    }
    put(
        AgentSettings.LOG_LEVEL,
        consul
            .text("log_level")
            .map(level -> level.toLowerCase(Locale.ROOT).replaceFirst("^err$", "error")));
    if (consul.flag(false, "log_json")) {
      put(AgentSettings.LOG_FORMAT, "json");
    }
  }

  private List<String> taggedAddresses() throws IOException {
    Map<String, String> tagged = consul.map("tagged_addresses");
    // Ignore the lan and wan entries, because Consul overwrites them with the advertised addresses.
    tagged.keySet().removeAll(Set.of("lan", "wan"));
    for (String tag : List.of("lan_ipv4", "lan_ipv6", "wan", "wan_ipv4", "wan_ipv6")) {
      address("advertise_addr_" + tag.replace("lan_", "")).ifPresent(ip -> tagged.put(tag, ip));
    }
    return pairs(tagged);
  }

  private void gossip() {
    if (replacesAgent || consul.text("serf_lan", "bind_addr", "ports.serf_lan").isPresent()) {
      int port = gossipPort();
      derive(
          Settings.BIND,
          () -> List.of(withPort(address("serf_lan", "bind_addr").orElse("0.0.0.0"), port)));
    }
    derive(Settings.ADVERTISE, () -> address("advertise_addr").stream().toList());
    derive(Settings.JOIN, this::seeds);

    // Prefer Consul's keyring file to the "encrypt" value, which is out of date after a key
    // rotation.
    if (!given.containsKey(Settings.KEY_FILE) && !consul.flag(false, "disable_keyring_file")) {
      put(Settings.KEY_FILE, stored("serf/local.keyring").map(Path::toString));
    }
    if (!has(Settings.KEY_FILE)) {
      put(Settings.KEY, consul.text("encrypt"));
    }
    boolean hasKey = has(Settings.KEY) || has(Settings.KEY_FILE);
    boolean required = hasKey && consul.flag(true, "encrypt_verify_incoming");
    if (hasKey && !required) {
      put(Settings.ENCRYPTION, consul.flag(true, "encrypt_verify_outgoing") ? "send" : "accept");
    }
    if (replacesAgent && !required) {
      put(Settings.ALLOW_UNENCRYPTED, "true");
    }
  }

  private int gossipPort() {
    return port("serf_lan", replacesAgent ? SERF_PORT : GossipConfig.DEFAULT_PORT);
  }

  private List<String> seeds() throws IOException {
    List<String> seeds = new ArrayList<>();
    for (String seed : concat(consul.list("retry_join"), consul.list("start_join"))) {
      if (!seed.contains("provider=")) {
        // As in memberlist, a seed without a port uses the local gossip port.
        expand(seed).forEach(host -> seeds.add(HostAndPort.parse(host, gossipPort()).toString()));
      } else if (replacesAgent) {
        warn(
            "retry_join",
            "cloud auto-join is skipped; name the servers with --consul, or give --join exec:COMMAND");
      } else {
        throw new IllegalArgumentException("cloud auto-join in retry_join is not supported");
      }
    }
    return seeds.isEmpty() && replacesAgent
        ? parsed(Settings.CONSUL).stream()
            .map(url -> withPort(ConsulAddress.parse(url).host(), gossipPort()))
            .toList()
        : seeds;
  }

  // Listeners.

  private void dns() {
    if (consul.text("client_addr", "addresses.dns", "ports.dns").isPresent() || replacesAgent) {
      derive(
          Settings.DNS, () -> first(listeners("dns", Settings.DNS_PORT), AgentSettings.MORE_DNS));
    }
    if (consul.text("domain", "alt_domain").isPresent()) {
      put(Settings.DNS_DOMAIN, concat(List.of(domain()), consul.list("alt_domain")));
    }
    derive(Settings.DNS_RECURSOR, () -> expand(String.join(" ", consul.list("recursors"))));
    put(Settings.DNS_NEGATIVE_TTL, consul.text("dns_config.soa.min_ttl").map(ttl -> ttl + "s"));
  }

  private String domain() {
    return consul.text("domain").orElse("consul").replaceFirst("\\.$", "");
  }

  private List<String> http() throws IOException {
    if (consul.text("client_addr", "addresses.http", "ports.http", "ports.https").isEmpty()
        && !replacesAgent) {
      return List.of();
    }
    List<String> https = listeners("https", -1);
    if (!https.isEmpty()) {
      put(AgentSettings.HTTPS, https);
      put(AgentSettings.HTTPS_FILES, httpsFiles());
    }
    List<String> all = concat(listeners("http", AgentSettings.HTTP_PORT), https);
    if (all.isEmpty()) {
      put(AgentSettings.HTTP_ANONYMOUS, "none");
    } else if (replacesAgent && !has(AgentSettings.HTTP_TOKENS)) {
      // As in Consul, allow anonymous requests and rely on ACLs to protect the API.
      put(AgentSettings.HTTP_ANONYMOUS, "operate");
    }
    return first(all, AgentSettings.MORE_HTTP);
  }

  private List<String> httpsFiles() {
    boolean mutual =
        consul.flag(
            false,
            "tls.https.verify_incoming",
            "verify_incoming_https",
            "tls.defaults.verify_incoming",
            "verify_incoming");
    return Stream.of(
            tls("https", "cert_file")
                .or(() -> effective(Settings.CONSUL_CERT_FILE).stream().findFirst()),
            tls("https", "key_file")
                .or(() -> effective(Settings.CONSUL_KEY_FILE).stream().findFirst()),
            authority("https"))
        .limit(mutual ? 3 : 2)
        .map(
            file ->
                file.orElseThrow(
                    () ->
                        new IllegalArgumentException(
                            "ports.https needs cert_file and key_file, and verify_incoming needs ca_file")))
        .toList();
  }

  private List<String> listeners(String protocol, int defaultPort) throws IOException {
    int port = port(protocol, defaultPort);
    String hosts = consul.text("addresses." + protocol, "client_addr").orElse("127.0.0.1");
    if (hosts.contains("unix://") && port > 0) {
      throw new IllegalArgumentException(
          "a Unix socket in addresses." + protocol + " is not supported");
    }
    return port > 0 ? expand(hosts).stream().map(host -> withPort(host, port)).toList() : List.of();
  }

  /** Returns the first address and stores the rest in the {@code others} setting. */
  private List<String> first(List<String> addresses, Setting<List<String>> others) {
    put(others, addresses.stream().skip(1).toList());
    return List.of(addresses.isEmpty() ? UNUSED_PORT : addresses.get(0));
  }

  // Consul server settings.

  private void clientDefaults() {
    put(Settings.CONSUL_LAN, "true");
    put(Settings.CATALOG_SOURCE, "consul");
    put(AgentSettings.LEAVE_ON_TERMINATE, "true");
    put(AgentSettings.CHECK_ALLOW, List.of("0.0.0.0/0", "::/0"));
    derive(Settings.CONSUL, this::servers);
  }

  /**
   * Derives the servers' HTTP API URLs from the seed hosts. Consul has no default HTTPS port, so if
   * the client configures one, we assume that the servers use it too.
   */
  private List<String> servers() {
    int https = port("https", -1) > 0 ? port("https", -1) : ConsulAddress.HTTPS_PORT;
    int port = consul.requiresTls() ? https : ConsulAddress.HTTP_PORT;
    List<String> servers =
        parsed(Settings.JOIN).stream()
            .filter(seed -> !seed.matches("mdns|(exec|srv):.*\\D.*"))
            .map(seed -> HostAndPort.parse(seed, SERF_PORT))
            .filter(seed -> !isOwnGossip(seed))
            .map(
                seed ->
                    (consul.requiresTls() ? "https://" : "http://") + withPort(seed.host(), port))
            .distinct()
            .toList();
    if (servers.isEmpty()) {
      throw new IllegalArgumentException(
          "could not derive the HTTP address of the Consul servers, because retry_join names no other host");
    }
    return servers;
  }

  /**
   * Returns whether a seed refers to this agent. Many clusters list every host as a seed, and the
   * agent must not mistake itself for a server.
   */
  private boolean isOwnGossip(HostAndPort seed) {
    return effective(Settings.BIND).stream()
        .anyMatch(bind -> HostAgent.reaches(seed, bind, SERF_PORT));
  }

  private void serverTls() {
    if (parsed(Settings.CONSUL).stream()
        .noneMatch(
            url -> url.contains("://") ? url.matches("(?i)https:.*") : consul.requiresTls())) {
      return;
    }
    put(Settings.CONSUL_CA_FILE, authority("internal_rpc"));
    put(Settings.CONSUL_CERT_FILE, tls("internal_rpc", "cert_file"));
    put(Settings.CONSUL_KEY_FILE, tls("internal_rpc", "key_file"));
    if (consul.requiresTls()) {
      String dc = effective(Settings.DC).stream().findFirst().orElse(Settings.DEFAULT_DATACENTER);
      put(Settings.CONSUL_TLS_SERVER_NAME, "server." + dc + "." + domain());
    }
  }

  private Optional<String> authority(String protocol) {
    return tls(protocol, "ca_file").or(() -> tls(protocol, "ca_path"));
  }

  private Optional<String> tls(String protocol, String key) {
    return consul.text("tls." + protocol + "." + key, "tls.defaults." + key, key);
  }

  private void tokens() {
    if (consul.flag(false, "acl.enable_token_persistence")) {
      stored("acl-tokens.json")
          .map(SourceFile::new)
          .ifPresent(
              file ->
                  consul.add(file, "acl.tokens", Objects.requireNonNull(file.read("token file"))));
    }
    // As in Consul, acl_datacenter also enables ACLs. We additionally enable them if a DNS token is
    // set, so that data read with that token is not exposed to every HTTP client.
    if (consul.flag(false, "acl.enabled")
        || consul.text("acl_datacenter", "acl.tokens.dns").isPresent()) {
      put(AgentSettings.ACL_ENABLED, "true");
    }
    Optional<String> byDefault = consul.text("acl.tokens.default", "acl_token");
    if (!has(Settings.CONSUL_TOKEN_FILE)) {
      put(
          Settings.CONSUL_TOKEN,
          consul.text("acl.tokens.agent", "acl_agent_token").or(() -> byDefault));
    }
    put(AgentSettings.DEFAULT_TOKEN, byDefault);
    put(AgentSettings.DNS_TOKEN, consul.text("acl.tokens.dns"));
    put(
        AgentSettings.SERVICE_TOKEN,
        consul.text("acl.tokens.config_file_service_registration").or(() -> byDefault));
  }

  // Read-only access to Consul's data directory.

  private void inspectDirectories() {
    Path variables = Path.of(effective(AgentSettings.CONSUL_CONFIG_DIR).get(0), "consul.env");
    if (variables.toFile().length() > 0) {
      warn("consul.env", "only systemd reads this file; give any flags in it to Paceline");
    }
    for (String kind : List.of("services", "checks")) {
      if (stored(kind)
          .map(path -> path.toFile().listFiles(File::isFile))
          .filter(files -> files.length > 0)
          .isPresent()) {
        warn(
            "data_dir/" + kind,
            "registrations from Consul's HTTP API are not taken over, nor is maintenance if Consul has left the cluster; apply them again");
      }
    }
    for (String own : effective(Settings.DATA_DIR)) {
      if (consul
          .text("data_dir")
          .filter(data -> real(Path.of(own)).startsWith(real(Path.of(data))))
          .isPresent()) {
        failures.add(
            new IllegalArgumentException("--data-dir must be outside of Consul's data_dir"));
      }
    }
  }

  /** Resolves symbolic links in the existing part of a path. */
  private static Path real(Path path) {
    try {
      return path.toFile().getCanonicalFile().toPath();
    } catch (IOException e) {
      return path.toAbsolutePath().normalize();
    }
  }

  /**
   * Returns a file in Consul's data directory, if it exists. An unreadable file prevents startup.
   */
  private Optional<Path> stored(String name) {
    Optional<Path> file = consul.text("data_dir").map(data -> Path.of(data, name));
    if (file.isPresent() && !Files.notExists(file.get()) && !Files.isReadable(file.get())) {
      failures.add(
          new IllegalArgumentException(
              "could not read " + file.get() + "; run the agent as Consul's user"));
    }
    return file.filter(Files::isReadable);
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "could not read " + file + ": " + FileProblem.describe(file, e), e);
    }
  }

  // Parsing helpers.

  private Optional<String> address(String... keys) throws IOException {
    List<String> addresses = expand(consul.text(keys).orElse(""));
    if (addresses.size() > 1) {
      throw new IllegalArgumentException(
          keys[keys.length - 1] + " has several addresses: " + addresses);
    }
    return addresses.stream().findFirst();
  }

  /** Splits a string into addresses, after expanding any go-sockaddr templates. */
  private static List<String> expand(String text) throws IOException {
    String addresses = text.contains("{{") ? SockaddrTemplate.ofThisHost().expand(text) : text;
    if (addresses.isBlank() && !text.isBlank()) {
      throw new BindException(text + " matches no address of this host at the moment");
    }
    return Stream.of(addresses.split("\\s+"))
        .filter(address -> !address.isEmpty())
        .map(address -> address.replaceFirst("^\\[(.*)]$", "$1"))
        .distinct()
        .toList();
  }

  private int port(String name, int byDefault) {
    String text = consul.text("ports." + name).orElse(Integer.toString(byDefault));
    if (!text.matches("-?\\d{1,5}")) {
      throw new IllegalArgumentException("ports." + name + " must be a port number");
    }
    return Integer.parseInt(text);
  }

  private static String withPort(String host, int port) {
    return HostAndPort.of(host, port).toString();
  }

  private static List<String> pairs(Map<String, String> map) {
    return map.entrySet().stream().map(entry -> entry.getKey() + "=" + entry.getValue()).toList();
  }

  private static List<String> concat(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }

  // Helpers for recording derived settings.

  /**
   * Computes a setting unless it is set explicitly. Errors are deferred until all keys have been
   * reported.
   */
  private void derive(Setting<?> setting, SettingValues.Step<List<String>> step) {
    if (given.containsKey(setting)) {
      return;
    }
    String remedy = "; give " + setting.flag() + " " + setting.type().label();
    try {
      derived.remove(setting);
      put(setting, step.run());
    } catch (IllegalArgumentException e) {
      failures.add(new IllegalArgumentException(e.getMessage() + remedy, e));
    } catch (IOException e) {
      failures.add(new BindException(e.getMessage() + remedy));
    }
  }

  private void put(Setting<?> setting, String text) {
    put(setting, List.of(text));
  }

  private void put(Setting<?> setting, Optional<String> text) {
    put(setting, text.stream().toList());
  }

  private void put(Setting<?> setting, List<String> texts) {
    if (!texts.isEmpty() && !given.containsKey(setting)) {
      derived.put(setting, texts);
    }
  }

  private void warn(String key, String remedy) {
    findings.removeIf(finding -> finding.key().equals(key));
    findings.add(new Finding(key, Use.UNSUPPORTED, remedy));
  }

  private boolean has(Setting<?> setting) {
    return !effective(setting).isEmpty();
  }

  private List<String> effective(Setting<?> setting) {
    return given.getOrDefault(setting, derived.getOrDefault(setting, List.of()));
  }

  private List<String> parsed(Setting<List<String>> setting) {
    return setting.type().parse(effective(setting));
  }
}
