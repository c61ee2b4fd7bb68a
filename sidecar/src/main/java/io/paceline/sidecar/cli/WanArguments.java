package io.paceline.sidecar.cli;

import io.paceline.gossip.wan.WanConfig;
import io.paceline.sidecar.agent.UnsafeBindException;
import io.paceline.sidecar.secrets.TlsFiles;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Reads the options for links to other datacenters. */
final class WanArguments {
  private final AgentArguments arguments;
  private final WanConfig.Builder config = WanConfig.builder();

  WanArguments(AgentArguments arguments) {
    this.arguments = arguments;
  }

  /**
   * The settings.
   *
   * @param gossip the address of {@code --bind}
   * @throws IllegalArgumentException naming the invalid option
   */
  WanConfig settings(InetSocketAddress gossip) throws IOException {
    list(AgentOption.JOIN_WAN, config::join);
    list(AgentOption.EXPORT, config::exports);
    list(AgentOption.IMPORT, config::imports);
    list(AgentOption.WAN_FAILOVER, config::failoverOrder);
    arguments
        .value(AgentOption.WAN_ADVERTISE)
        .ifPresent(text -> set(AgentOption.WAN_ADVERTISE, text, config::advertise));
    arguments
        .value(AgentOption.WAN_STALE_TIME)
        .map(text -> TimeValue.parse("--wan-stale-time", text))
        .ifPresent(time -> set(AgentOption.WAN_STALE_TIME, time, config::staleTime));
    config.joinOnly(arguments.has(AgentOption.WAN_JOIN_ONLY));
    config.verifyNames(arguments.has(AgentOption.WAN_VERIFY_NAMES));
    listen(gossip);
    return config.build();
  }

  private void listen(InetSocketAddress gossip) throws IOException {
    InetSocketAddress address = gossip;
    Optional<String> bind = arguments.value(AgentOption.WAN_BIND);
    if (bind.isPresent()) {
      address = AddressValue.local("--wan-bind", bind.get(), WanConfig.DEFAULT_PORT);
      config.bind(address);
    }
    if (readTls()) {
      return;
    }
    if (address.getAddress().isLoopbackAddress()) {
      // For trying it out: the datacenter that is joined needs no further option.
      config.candidate(arguments.has(AgentOption.EXPORT) || arguments.has(AgentOption.IMPORT));
    } else if (bind.isPresent() || arguments.has(AgentOption.JOIN_WAN)) {
      throw new UnsafeBindException(
          "will not link datacenters on "
              + address.getAddress().getHostAddress()
              + " without TLS: any host could read and add services; give --wan-ca-file, --wan-cert-file and --wan-key-file");
    }
  }

  /** Returns whether the files are given. */
  private boolean readTls() throws IOException {
    Optional<Path> ca = arguments.value(AgentOption.WAN_CA_FILE).map(Path::of);
    Optional<Path> certificate = arguments.value(AgentOption.WAN_CERT_FILE).map(Path::of);
    Optional<Path> key = arguments.value(AgentOption.WAN_KEY_FILE).map(Path::of);
    if (ca.isEmpty() && certificate.isEmpty() && key.isEmpty()) {
      if (arguments.has(AgentOption.WAN_VERIFY_NAMES)) {
        throw new IllegalArgumentException(
            "--wan-verify-names needs --wan-ca-file, --wan-cert-file and --wan-key-file");
      }
      return false;
    }
    if (ca.isEmpty() || certificate.isEmpty() || key.isEmpty()) {
      throw new IllegalArgumentException(
          "--wan-ca-file, --wan-cert-file and --wan-key-file must be given together");
    }
    new TlsFiles(certificate.get(), key.get()).read(ca); // so that validate finds their faults
    config.caFile(ca.get()).certificateFile(certificate.get()).keyFile(key.get());
    return true;
  }

  private void list(AgentOption option, Consumer<List<String>> setter) {
    if (arguments.has(option)) {
      set(option, AgentRun.list(arguments, option), setter);
    }
  }

  private static <T> void set(AgentOption option, T value, Consumer<T> setter) {
    try {
      setter.accept(value);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(option.flag() + ": " + e.getMessage(), e);
    }
  }
}
