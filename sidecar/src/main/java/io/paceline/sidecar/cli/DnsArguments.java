package io.paceline.sidecar.cli;

import io.paceline.dns.AnswerSettings;
import io.paceline.dns.RateLimitSettings;
import io.paceline.dns.RecordLimits;
import io.paceline.dns.RecursorSettings;
import io.paceline.dns.StaleSettings;
import io.paceline.dns.TtlSettings;
import io.paceline.sidecar.agent.DnsSettings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Parses the {@code --dns} options. */
final class DnsArguments {
  private static final int BIND_PORT = 8600;
  private static final int DNS_PORT = 53;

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
        arguments.value(AgentOption.DNS_DOMAIN).orElse("consul"),
        arguments.value(AgentOption.DNS_ALT_DOMAIN),
        new TtlSettings(
            time(AgentOption.DNS_NODE_TTL, Duration.ZERO),
            services(),
            time(AgentOption.DNS_NEGATIVE_TTL, Duration.ZERO)),
        answers(),
        arguments.has(AgentOption.DNS_NEAR),
        arguments
            .value(AgentOption.DNS_ALLOW_STALE)
            .map(given -> AgentRun.isOn(arguments, AgentOption.DNS_ALLOW_STALE)),
        time(AgentOption.DNS_MAX_STALE, StaleSettings.DEFAULT.max()),
        recursors(),
        rateLimit());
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

  private AnswerSettings answers() {
    AnswerSettings standard = AnswerSettings.DEFAULT;
    return new AnswerSettings(
        arguments.has(AgentOption.DNS_ONLY_PASSING),
        limits(),
        count(AgentOption.DNS_UDP_ANSWER_LIMIT, standard.udpAnswerLimit()),
        standard.truncation(),
        standard.nodeMetaTxt(),
        standard.serviceTxt(),
        standard.udpPayloadMax());
  }

  private RecordLimits limits() {
    RecordLimits standard = RecordLimits.DEFAULT;
    return new RecordLimits(
        count(AgentOption.DNS_A_RECORD_LIMIT, standard.addresses()),
        count(AgentOption.DNS_SRV_RECORD_LIMIT, standard.servers()),
        count(AgentOption.DNS_PTR_RECORD_LIMIT, standard.pointers()),
        count(AgentOption.DNS_TXT_RECORD_LIMIT, standard.texts()));
  }

  private int count(AgentOption option, int ifAbsent) {
    String text = arguments.value(option).orElse(Integer.toString(ifAbsent));
    if (!text.matches("\\d{1,6}")) {
      throw new IllegalArgumentException(
          option.flag() + " must be a number from 0 to 999999, not \"" + text + "\"");
    }
    return Integer.parseInt(text);
  }

  private RateLimitSettings rateLimit() {
    RateLimitSettings standard = RateLimitSettings.DEFAULT;
    return new RateLimitSettings(
        count(AgentOption.DNS_RATE_LIMIT, standard.answersPerSecond()), standard.truncateEvery());
  }

  private RecursorSettings recursors() throws IOException {
    List<InetSocketAddress> servers = new ArrayList<>();
    for (String text : AgentRun.list(arguments, AgentOption.DNS_RECURSOR)) {
      servers.add(AddressValue.remote(AgentOption.DNS_RECURSOR.flag(), text, DNS_PORT));
    }
    RecursorSettings standard = RecursorSettings.NONE;
    return new RecursorSettings(servers, standard.timeout(), standard.order());
  }
}
