package io.paceline.sidecar.options;

import static io.paceline.sidecar.options.OptionValues.ifGiven;
import static io.paceline.sidecar.options.OptionValues.naming;

import io.paceline.AgentlessConfig;
import io.paceline.consul.config.ConsulAddress;
import io.paceline.consul.config.ConsulCatalogConfig;
import io.paceline.consul.config.ConsulConfig;
import io.paceline.consul.config.ConsulToken;
import io.paceline.consul.config.ReadConsistency;
import io.paceline.consul.config.SharedServices;
import io.paceline.files.FileProblem;
import io.paceline.sidecar.options.OptionValues.Time;
import io.paceline.sidecar.options.OptionValues.TrueOrFalse;
import io.paceline.sidecar.secrets.FollowedSecrets;
import io.paceline.tls.PemTls;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Consul's servers. The token comes from a file or from Consul's environment variables, never from
 * the command line, which every user of the host can read.
 */
public final class ConsulOptions {
  private static final String LAN = "--consul-lan";

  @Option(
      names = "--consul",
      paramLabel = "HOST[:PORT]",
      split = ",",
      description = {
        "HTTP addresses of Consul's servers",
        "The agent calls the servers directly, so the host needs no Consul agent. It uses"
            + " TLS if the address begins with 'https://', or if a TLS option for Consul is"
            + " given. --dc must be the datacenter of these servers."
      })
  private List<String> servers = List.of();

  @Option(
      names = "--consul-token-file",
      paramLabel = "FILE",
      description = {
        "file with the agent's ACL token for Consul (default: $CONSUL_HTTP_TOKEN_FILE,"
            + " then $CONSUL_HTTP_TOKEN)",
        "No option takes the token itself, because every user of the host can read a"
            + " command line."
      })
  private @Nullable Path tokenFile;

  @Option(
      names = "--consul-default-token-file",
      paramLabel = "FILE",
      description = {
        "file with the ACL token for HTTP requests that carry none (default: Consul's"
            + " anonymous token)",
        "Consul calls this setting 'acl.tokens.default'."
      })
  private @Nullable Path defaultTokenFile;

  @Option(
      names = "--consul-ca-file",
      paramLabel = "FILE",
      description = {
        "CA certificates that the servers are verified with, in PEM format (default: the"
            + " trust store of the JVM)",
        "The agent always verifies the host name."
      })
  private @Nullable Path caFile;

  @Option(
      names = "--consul-cert-file",
      paramLabel = "FILE",
      description = {
        "client certificate for servers that require one, in PEM format",
        "'consul tls cert create -client' writes such a file."
      })
  private @Nullable Path certificateFile;

  @Option(
      names = "--consul-key-file",
      paramLabel = "FILE",
      description = "private key of --consul-cert-file, in PEM format")
  private @Nullable Path keyFile;

  @Option(
      names = "--consul-tls-server-name",
      paramLabel = "NAME",
      description = {
        "name that the servers' certificates must have (default: the host of each address)",
        "Use 'server.dc1.consul' for certificates from 'consul tls cert create -server',"
            + " which do not contain the servers' addresses."
      })
  private @Nullable String tlsServerName;

  @Option(
      names = "--catalog-source",
      paramLabel = "gossip|consul|both",
      description = "which catalog the agent answers DNS and HTTP from (default: ${DEFAULT-VALUE})")
  private String source = "both";

  @Option(
      names = "--consul-merge",
      paramLabel = "SERVICE",
      split = ",",
      description = {
        "services that have instances in both gossip and Consul (default: none)",
        "Give a name, a prefix such as 'web*', or '*' for all. The agent answers for any"
            + " other service that Consul knows from Consul alone, so that a gossip member"
            + " cannot bypass Consul's ACLs."
      })
  private List<String> shared = List.of();

  @Option(
      names = "--consul-consistency",
      paramLabel = "stale|default|consistent",
      description = {
        "consistency mode in which the agent reads Consul's catalog (default:"
            + " ${DEFAULT-VALUE})",
        "'stale' is Consul's 'allow_stale'. It also works while the servers have no leader."
      })
  private String consistency = "stale";

  @Option(
      names = "--consul-max-stale",
      paramLabel = "TIME",
      converter = Time.class,
      description = {
        "how far a server may lag behind its leader (default: 30s)",
        "If it lags more, the agent switches to another server, and meanwhile answers"
            + " from its cache."
      })
  private @Nullable Duration maxStale;

  @Option(
      names = "--consul-register",
      paramLabel = "true|false",
      arity = "1",
      converter = TrueOrFalse.class,
      description = {
        "whether to register this agent's services in Consul (default: ${DEFAULT-VALUE})",
        "The agent then also marks the services of dead peers as critical in Consul."
      })
  private boolean register = true;

  @Option(
      names = LAN,
      description = {
        "join the LAN gossip pool of Consul's servers, as a Consul client does",
        "'consul members' then lists the agent, and Consul's catalog has a node of its"
            + " name with the check 'serfHealth'. Put the servers' 'encrypt' key into"
            + " --key-file, and give their datacenter as --dc. A seed without a port means port"
            + " 8301."
      })
  private boolean lanPool;

  @Spec private CommandSpec spec = CommandSpec.create(); // replaced by picocli

  private final FollowedSecrets secrets;
  private final Consumer<PemTls> onTlsFiles;

  ConsulOptions(FollowedSecrets secrets, Consumer<PemTls> onTlsFiles) {
    this.onTlsFiles = onTlsFiles;
    this.secrets = secrets;
  }

  /** The token for HTTP requests that have none. */
  public ConsulToken defaultToken() {
    return defaultTokenFile == null ? ConsulToken.NONE : readToken(defaultTokenFile);
  }

  boolean joinsLanPool() {
    return lanPool;
  }

  /** Absent without {@code --consul}. */
  Optional<AgentlessConfig> config(Map<String, String> environment) {
    if (servers.isEmpty()) {
      for (OptionSpec option : spec.options()) {
        if (!option.originalStringValues().isEmpty() && !option.longestName().equals(LAN)) {
          throw new IllegalArgumentException(option.longestName() + " needs --consul");
        }
      }
      return Optional.empty();
    }
    ConsulCatalogConfig.Builder reads = ConsulCatalogConfig.builder().consistency(consistency());
    ifGiven(maxStale, reads::maxStale);
    return Optional.of(
        AgentlessConfig.builder(servers(token(environment)))
            .reads(reads.build())
            .source(source())
            .shared(naming("--consul-merge", () -> SharedServices.of(shared)))
            .register(register)
            .build());
  }

  private ConsulConfig servers(ConsulToken token) {
    if ((certificateFile == null) != (keyFile == null)) {
      throw new IllegalArgumentException(
          "--consul-cert-file and --consul-key-file must be given together");
    }
    boolean tls = caFile != null || certificateFile != null || tlsServerName != null;
    // With TLS options, "host:port" means HTTPS.
    String[] addresses =
        servers.stream()
            .map(address -> address.contains("://") || !tls ? address : "https://" + address)
            .toArray(String[]::new);
    ConsulConfig plain = naming("--consul", () -> ConsulConfig.of(addresses));
    if (tls && plain.servers().stream().noneMatch(ConsulAddress::tls)) {
      throw new IllegalArgumentException(
          "TLS options are given, but every address in --consul begins with http://");
    }
    ConsulConfig.Builder config = plain.toBuilder().token(token);
    ifGiven(tlsServerName, config::tlsServerName);
    Optional<PemTls> files = tlsFiles();
    files.ifPresent(onTlsFiles);
    files.map(PemTls::context).ifPresent(config::tls);
    return config.build();
  }

  private Optional<PemTls> tlsFiles() {
    if (caFile == null && certificateFile == null) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          certificateFile == null || keyFile == null
              ? PemTls.client(caFile)
              : PemTls.mutual(caFile, certificateFile, keyFile));
    } catch (IOException e) {
      throw new IllegalArgumentException("could not use Consul's TLS files: " + reason(e), e);
    }
  }

  private ConsulToken token(Map<String, String> environment) {
    if (tokenFile != null) {
      return readToken(tokenFile);
    }
    String file = environment.get("CONSUL_HTTP_TOKEN_FILE");
    if (file != null) {
      return readToken(Path.of(file));
    }
    String token = environment.getOrDefault("CONSUL_HTTP_TOKEN", "");
    return token.isEmpty() ? ConsulToken.NONE : ConsulToken.of(token);
  }

  private ConsulToken readToken(Path file) {
    try {
      return ConsulToken.following(
          secrets.follow("token file " + file, () -> readText(file), ConsulToken::of));
    } catch (IOException e) {
      throw new IllegalArgumentException("could not read Consul's token file: " + reason(e), e);
    }
  }

  /** Unlike the agent's own secrets, it may be shared with other programs of Consul. */
  private static String readText(Path file) throws IOException {
    try {
      return Files.readString(file).strip();
    } catch (IOException e) {
      throw new IOException(reason(e), e);
    }
  }

  private static String reason(IOException e) {
    return e instanceof FileSystemException failure && failure.getFile() != null
        ? failure.getFile() + ": " + FileProblem.describe(Path.of(failure.getFile()), e)
        : String.valueOf(e.getMessage());
  }

  private AgentlessConfig.Source source() {
    return switch (source) {
      case "gossip" -> AgentlessConfig.Source.GOSSIP;
      case "consul" -> AgentlessConfig.Source.CONSUL;
      case "both" -> AgentlessConfig.Source.BOTH;
      default ->
          throw new IllegalArgumentException(
              "--catalog-source must be gossip, consul or both, not \"" + source + "\"");
    };
  }

  private ReadConsistency consistency() {
    return switch (consistency) {
      case "stale" -> ReadConsistency.STALE;
      case "default" -> ReadConsistency.DEFAULT;
      case "consistent" -> ReadConsistency.CONSISTENT;
      default ->
          throw new IllegalArgumentException(
              "--consul-consistency must be stale, default or consistent, not \""
                  + consistency
                  + "\"");
    };
  }
}
