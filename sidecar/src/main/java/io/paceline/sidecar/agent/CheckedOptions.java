package io.paceline.sidecar.agent;

import io.paceline.consul.settings.ConsulToken;
import io.paceline.http.checks.CheckTargets;
import io.paceline.http.server.HttpSecurity;
import io.paceline.kubernetes.PodsConfig;
import io.paceline.settings.MemberConfig;
import io.paceline.sidecar.options.AgentOptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The options after their addresses have been resolved and their files read. Startup, reload and
 * {@code validate} all create this record, so they reject the same options.
 */
record CheckedOptions(
    MemberConfig member,
    InetSocketAddress httpBind,
    HttpSecurity httpSecurity,
    Map<InetSocketAddress, HttpSecurity> moreHttp,
    List<InetSocketAddress> moreDns,
    Optional<InetSocketAddress> metricsBind,
    CheckTargets checkTargets,
    ConsulToken defaultToken,
    Optional<Duration> restartGrace,
    Optional<PodsConfig> pods) {
  static CheckedOptions of(AgentOptions options) throws IOException {
    MemberConfig member = options.member();
    InetSocketAddress http = options.httpAddress();
    HttpSecurity security = options.httpSecurity(http.getAddress());
    return new CheckedOptions(
        member,
        http,
        security,
        options.moreHttpListeners(security),
        options.moreDnsAddresses(),
        options.metricsAddress(),
        options.checkTargets(),
        options.defaultToken(),
        options.restartGrace(),
        options.pods());
  }
}
