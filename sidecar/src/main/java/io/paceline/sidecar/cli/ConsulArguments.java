package io.paceline.sidecar.cli;

import io.paceline.consul.config.ConsulAddress;
import io.paceline.consul.config.ConsulCatalogConfig;
import io.paceline.consul.config.ConsulConfig;
import io.paceline.consul.config.ConsulTls;
import io.paceline.consul.config.ConsulToken;
import io.paceline.consul.config.ReadConsistency;
import io.paceline.consul.config.SharedServices;
import io.paceline.files.FileProblem;
import io.paceline.sidecar.agent.ConsulSettings;
import io.paceline.sidecar.agent.ConsulSettings.AnswerSource;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Parses the {@code --consul} options. The token comes from a file or from Consul's environment
 * variables, never from the command line, which every user of the host can read.
 */
final class ConsulArguments {
  static final String TOKEN_VARIABLE = "CONSUL_HTTP_TOKEN";
  static final String TOKEN_FILE_VARIABLE = "CONSUL_HTTP_TOKEN_FILE";

  private static final List<AgentOption> DEPENDENT =
      Arrays.stream(AgentOption.values())
          .filter(option -> option.flag().startsWith("--consul-"))
          .filter(option -> option != AgentOption.CONSUL_LAN) // a gossip option
          .toList();

  private final AgentArguments arguments;
  private final Function<String, @Nullable String> environment;

  ConsulArguments(AgentArguments arguments, Function<String, @Nullable String> environment) {
    this.arguments = arguments;
    this.environment = environment;
  }

  /**
   * The settings, if there are servers to talk to.
   *
   * @throws IllegalArgumentException naming the option and the value that are wrong
   */
  Optional<ConsulSettings> settings() {
    List<String> servers = AgentRun.list(arguments, AgentOption.CONSUL);
    if (servers.isEmpty()) {
      for (AgentOption option : DEPENDENT) {
        if (arguments.has(option)) {
          throw new IllegalArgumentException(option.flag() + " needs --consul");
        }
      }
      return Optional.empty();
    }
    return Optional.of(
        new ConsulSettings(
            servers(servers),
            defaultToken(),
            reads(),
            AnswerSource.parse(arguments.value(AgentOption.CONSUL_DNS).orElse("both")),
            shared(),
            AgentRun.isOn(arguments, AgentOption.CONSUL_REGISTER),
            arguments.has(AgentOption.CONSUL_MIRROR)));
  }

  private SharedServices shared() {
    try {
      return SharedServices.of(AgentRun.list(arguments, AgentOption.CONSUL_MERGE));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          AgentOption.CONSUL_MERGE.flag() + ": " + e.getMessage(), e);
    }
  }

  private ConsulConfig servers(List<String> addresses) {
    Optional<ConsulTls> files = tls();
    Optional<String> serverName = arguments.value(AgentOption.CONSUL_TLS_SERVER_NAME);
    boolean tls = files.isPresent() || serverName.isPresent();
    // With TLS options, "host:port" means HTTPS.
    String[] servers =
        addresses.stream()
            .map(address -> address.contains("://") || !tls ? address : "https://" + address)
            .toArray(String[]::new);
    ConsulConfig.Builder config = config(servers).token(token());
    if (tls && config.build().servers().stream().noneMatch(ConsulAddress::tls)) {
      throw new IllegalArgumentException("TLS options are given, but every --consul is http://");
    }
    serverName.ifPresent(config::tlsServerName);
    try {
      return (files.isPresent() ? config.tls(files.get().context()) : config).build();
    } catch (IOException e) {
      throw new IllegalArgumentException("Consul's TLS files: " + reason(e), e);
    }
  }

  private static ConsulConfig.Builder config(String... servers) {
    try {
      return ConsulConfig.builder(servers);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("--consul: " + e.getMessage(), e);
    }
  }

  private Optional<ConsulTls> tls() {
    Optional<Path> ca = arguments.value(AgentOption.CONSUL_CA_FILE).map(Path::of);
    Optional<Path> certificate = arguments.value(AgentOption.CONSUL_CERT_FILE).map(Path::of);
    Optional<Path> key = arguments.value(AgentOption.CONSUL_KEY_FILE).map(Path::of);
    if (certificate.isPresent() != key.isPresent()) {
      throw new IllegalArgumentException(
          "--consul-cert-file and --consul-key-file must be given together");
    }
    if (ca.isEmpty() && certificate.isEmpty()) {
      return Optional.empty();
    }
    ConsulTls.Builder files = ConsulTls.builder();
    ca.ifPresent(files::caFile);
    certificate.ifPresent(files::certificateFile);
    key.ifPresent(files::keyFile);
    return Optional.of(files.build());
  }

  private ConsulToken token() {
    Optional<Path> file =
        arguments
            .value(AgentOption.CONSUL_TOKEN_FILE)
            .or(() -> Optional.ofNullable(environment.apply(TOKEN_FILE_VARIABLE)))
            .map(Path::of);
    if (file.isPresent()) {
      return ConsulToken.of(read(file.get()));
    }
    String token = environment.apply(TOKEN_VARIABLE);
    return token == null || token.isEmpty() ? ConsulToken.NONE : ConsulToken.of(token);
  }

  private ConsulToken defaultToken() {
    return arguments
        .value(AgentOption.CONSUL_DEFAULT_TOKEN_FILE)
        .map(file -> ConsulToken.of(read(Path.of(file))))
        .orElse(ConsulToken.NONE);
  }

  private static String read(Path file) {
    try {
      return Files.readString(file).strip();
    } catch (IOException e) {
      throw new IllegalArgumentException("Consul's token file: " + reason(e), e);
    }
  }

  private static String reason(IOException e) {
    return e instanceof FileSystemException failure && failure.getFile() != null
        ? failure.getFile() + ": " + FileProblem.describe(Path.of(failure.getFile()), e)
        : String.valueOf(e.getMessage());
  }

  private ConsulCatalogConfig reads() {
    String consistency = arguments.value(AgentOption.CONSUL_CONSISTENCY).orElse("stale");
    Duration maxStale =
        arguments
            .value(AgentOption.CONSUL_MAX_STALE)
            .map(text -> TimeValue.parse(AgentOption.CONSUL_MAX_STALE.flag(), text))
            .orElse(ConsulCatalogConfig.DEFAULT.maxStale());
    return ConsulCatalogConfig.builder()
        .consistency(consistency(consistency))
        .maxStale(maxStale)
        .build();
  }

  private static ReadConsistency consistency(String text) {
    for (ReadConsistency consistency : ReadConsistency.values()) {
      if (consistency.name().toLowerCase(Locale.ROOT).equals(text)) {
        return consistency;
      }
    }
    throw new IllegalArgumentException(
        "--consul-consistency must be stale, default or consistent, not \"" + text + "\"");
  }
}
