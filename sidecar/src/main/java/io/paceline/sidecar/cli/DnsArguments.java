package io.paceline.sidecar.cli;

import io.paceline.catalog.HostAndPort;
import io.paceline.dns.config.ClientLimits;
import io.paceline.dns.config.DnsConfig;
import io.paceline.dns.config.DnsTlsConfig;
import io.paceline.dns.config.RecursorConfig;
import io.paceline.dns.config.ResponseConfig;
import io.paceline.dns.config.TtlConfig;
import io.paceline.dns.config.UpdateConfig;
import io.paceline.dns.config.UpdateKey;
import io.paceline.sidecar.agent.DnsSettings;
import io.paceline.sidecar.secrets.UpdateKeyFile;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Parses the {@code --dns} options. */
final class DnsArguments {
  private static final int BIND_PORT = 8600;

  private final AgentArguments arguments;

  DnsArguments(AgentArguments arguments) {
    this.arguments = arguments;
  }

  /**
   * The settings.
   *
   * @throws IllegalArgumentException naming the option and the value that are wrong
   * @throws java.net.BindException if an address is missing at the moment
   */
  DnsSettings settings() throws IOException {
    return new DnsSettings(
        AddressValue.local(
            "--dns", arguments.value(AgentOption.DNS).orElse(AgentRun.LOOPBACK), BIND_PORT),
        tls(),
        arguments.value(AgentOption.DNS_DOMAIN).orElse("consul"),
        arguments.value(AgentOption.DNS_ALT_DOMAIN),
        TtlConfig.builder()
            .node(time(AgentOption.DNS_NODE_TTL, Duration.ZERO))
            .services(services())
            .negative(time(AgentOption.DNS_NEGATIVE_TTL, Duration.ZERO))
            .build(),
        responses(),
        arguments.has(AgentOption.DNS_NEAR),
        arguments
            .value(AgentOption.DNS_ALLOW_STALE)
            .map(given -> AgentRun.isOn(arguments, AgentOption.DNS_ALLOW_STALE)),
        time(AgentOption.DNS_MAX_STALE, DnsConfig.builder().build().maxStale()),
        recursors(),
        updates(),
        updateKeyFiles(),
        clientLimits());
  }

  private Optional<DnsTlsConfig> tls() throws IOException {
    Optional<String> address = arguments.value(AgentOption.DNS_TLS);
    Optional<Path> certificate = arguments.value(AgentOption.DNS_TLS_CERT).map(Path::of);
    Optional<Path> key = arguments.value(AgentOption.DNS_TLS_KEY).map(Path::of);
    if (address.isEmpty() && certificate.isEmpty() && key.isEmpty()) {
      return Optional.empty();
    }
    if (address.isEmpty() || certificate.isEmpty() || key.isEmpty()) {
      throw new IllegalArgumentException(
          "--dns-tls, --dns-tls-cert and --dns-tls-key must be given together");
    }
    return Optional.of(
        DnsTlsConfig.builder(certificate.get(), key.get())
            .bind(AddressValue.local("--dns-tls", address.get(), DnsTlsConfig.DEFAULT_PORT))
            .build());
  }

  private Duration time(AgentOption option, Duration ifAbsent) {
    return arguments
        .value(option)
        .map(text -> TimeValue.parse(option.flag(), text))
        .orElse(ifAbsent);
  }

  private Map<String, Duration> services() {
    String flag = AgentOption.DNS_SERVICE_TTL.flag();
    Map<String, Duration> ttls = new LinkedHashMap<>();
    for (String text : AgentRun.list(arguments, AgentOption.DNS_SERVICE_TTL)) {
      KeyValue pair = KeyValue.parse(flag, text);
      if (ttls.put(pair.key(), TimeValue.parse(flag, pair.value())) != null) {
        throw new IllegalArgumentException(flag + " " + pair.key() + " is given twice");
      }
    }
    return ttls;
  }

  private ResponseConfig responses() {
    ResponseConfig.Builder config =
        ResponseConfig.builder()
            .onlyPassing(arguments.has(AgentOption.DNS_ONLY_PASSING))
            .txtTagsAndMeta(arguments.has(AgentOption.DNS_TXT_TAGS_AND_META));
    limit(AgentOption.DNS_UDP_ANSWER_LIMIT).ifPresent(config::udpAnswerLimit);
    limit(AgentOption.DNS_A_RECORD_LIMIT).ifPresent(config::aRecordLimit);
    limit(AgentOption.DNS_SRV_RECORD_LIMIT).ifPresent(config::srvRecordLimit);
    limit(AgentOption.DNS_PTR_RECORD_LIMIT).ifPresent(config::ptrRecordLimit);
    limit(AgentOption.DNS_TXT_RECORD_LIMIT).ifPresent(config::txtRecordLimit);
    return config.build();
  }

  /** On the command line 0 means no limit, as in Consul. */
  private Optional<Integer> limit(AgentOption option) {
    return arguments
        .value(option)
        .map(text -> count(option, text))
        .map(count -> count == 0 ? Integer.MAX_VALUE : count);
  }

  private static int count(AgentOption option, String text) {
    if (!text.matches("\\d{1,6}")) {
      throw new IllegalArgumentException(
          option.flag() + " must be a number from 0 to 999999, not \"" + text + "\"");
    }
    return Integer.parseInt(text);
  }

  private ClientLimits clientLimits() {
    ClientLimits.Builder limits = ClientLimits.builder();
    limit(AgentOption.DNS_RATE_LIMIT).ifPresent(limits::responsesPerSecond);
    return limits.build();
  }

  private List<Path> updateKeyFiles() {
    return AgentRun.list(arguments, AgentOption.DNS_UPDATE_KEY).stream().map(Path::of).toList();
  }

  private UpdateConfig updates() throws IOException {
    List<UpdateKey> keys = UpdateKeyFile.read(updateKeyFiles());
    UpdateConfig.Builder config = UpdateConfig.builder().keys(keys);
    if (!arguments.has(AgentOption.DNS_UPDATE_LEASE)) {
      return config.build();
    }
    Duration lease = time(AgentOption.DNS_UPDATE_LEASE, Duration.ZERO);
    if (keys.isEmpty()) {
      throw new IllegalArgumentException("--dns-update-lease needs --dns-update-key");
    }
    return (lease.isZero() ? config.noDefaultLease() : config.defaultLease(lease)).build();
  }

  private RecursorConfig recursors() throws IOException {
    List<String> servers = new ArrayList<>();
    for (String text : AgentRun.list(arguments, AgentOption.DNS_RECURSOR)) {
      InetSocketAddress server =
          AddressValue.remote(AgentOption.DNS_RECURSOR.flag(), text, RecursorConfig.DEFAULT_PORT);
      servers.add(
          HostAndPort.of(server.getAddress().getHostAddress(), server.getPort()).toString());
    }
    return RecursorConfig.builder().servers(servers).build();
  }
}
