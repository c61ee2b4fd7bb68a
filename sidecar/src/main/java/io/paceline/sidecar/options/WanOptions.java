package io.paceline.sidecar.options;

import static io.paceline.sidecar.options.OptionValues.ifGiven;
import static io.paceline.sidecar.options.OptionValues.localAddress;
import static io.paceline.sidecar.options.OptionValues.naming;

import io.paceline.gossip.wan.WanConfig;
import io.paceline.secrets.KeyFileException;
import io.paceline.sidecar.options.OptionValues.Time;
import io.paceline.sidecar.secrets.TlsFiles;
import io.paceline.tls.PemTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The links to other datacenters. */
final class WanOptions {
  @Option(
      names = "--wan-join",
      paramLabel = "HOST[:PORT]",
      split = ",",
      description = {
        "WAN addresses of members in other datacenters",
        "The default port is 8302. The addresses apply to the whole local datacenter."
      })
  private List<String> join = List.of();

  @Option(
      names = "--wan-unlink",
      paramLabel = "DATACENTER",
      split = ",",
      description = {
        "datacenters to unlink",
        "This datacenter rejects their links and forgets their services."
      })
  private List<String> unlink = List.of();

  @Option(
      names = "--wan-export",
      paramLabel = "SERVICE",
      split = ",",
      description = {
        "services that other datacenters may import",
        "Give a name such as 'web', a prefix such as 'web*', '*' for all, or 'tag:public'"
            + " for the instances with that tag. 'web@berlin' exports a service to one"
            + " datacenter only."
      })
  private List<String> exports = List.of();

  @Option(
      names = "--wan-import",
      paramLabel = "SERVICE",
      split = ",",
      description = {
        "services to import at the start, before a client asks for them",
        "'*' means all. The agent imports any other service at its first query."
      })
  private List<String> imports = List.of();

  @Option(
      names = "--wan-bind",
      paramLabel = "ADDRESS[:PORT]",
      description =
          "address for links between datacenters, over TCP (default: the address of --bind,"
              + " port 8302)")
  private @Nullable String bind;

  @Option(
      names = "--wan-advertise",
      paramLabel = "HOST[:PORT]",
      description = {
        "WAN address that other datacenters connect to (default: the address of --wan-bind)",
        "Set it if the agent is behind NAT."
      })
  private @Nullable String advertise;

  @Option(
      names = "--wan-ca-file",
      paramLabel = "FILE",
      description = {
        "CA certificate of all gateways, from 'paceline tls'",
        "Gateways authenticate each other by mutual TLS. The three PEM files are required"
            + " unless the WAN address is loopback. The agent reloads them when they change."
      })
  private @Nullable Path caFile;

  @Option(
      names = "--wan-cert-file",
      paramLabel = "FILE",
      description = "certificate of this agent as a gateway")
  private @Nullable Path certificateFile;

  @Option(
      names = "--wan-key-file",
      paramLabel = "FILE",
      description = {"private key of --wan-cert-file", "The file must have mode 0600."})
  private @Nullable Path keyFile;

  @Option(
      names = "--wan-verify-names",
      description =
          "accept a gateway only if its certificate has the DNS name"
              + " 'gateway.DATACENTER.paceline'")
  private boolean verifyNames;

  @Option(
      names = "--wan-join-only",
      description = {
        "connect only to the addresses of --wan-join, and not to other gateways",
        "Use it if all links go through one central datacenter, or through proxies."
      })
  private boolean joinOnly;

  @Option(
      names = "--wan-stale-time",
      paramLabel = "TIME",
      converter = Time.class,
      description =
          "how long the agent keeps the instances of an unreachable datacenter (default:"
              + " the setting of the gateway, or 15m)")
  private @Nullable Duration staleTime;

  @Option(
      names = "--wan-failover",
      paramLabel = "DATACENTER",
      split = ",",
      description =
          "the only datacenters to fail over to, in this order (default: the setting of the"
              + " gateway, or all datacenters, the nearest first)")
  private List<String> failoverOrder = List.of();

  private Optional<PemTls> tls = Optional.empty();

  /** The files that {@link #config} has read. */
  Optional<PemTls> tls() {
    return tls;
  }

  /** The configuration of a member that gossips on this address. */
  WanConfig config(InetAddress gossip, String datacenter) throws IOException {
    WanConfig.Builder wan = WanConfig.builder().joinOnly(joinOnly);
    set("--wan-join", join, wan::join);
    set("--wan-unlink", unlink, wan::unlink);
    set("--wan-export", exports, wan::exports);
    set("--wan-import", imports, wan::imports);
    set("--wan-failover", failoverOrder, wan::failoverOrder);
    set("--wan-advertise", advertise, wan::advertise);
    set("--wan-stale-time", staleTime, wan::staleTime);
    InetAddress ip = gossip;
    if (bind != null) {
      InetSocketAddress address = localAddress("--wan-bind", bind, WanConfig.DEFAULT_PORT);
      wan.bind(address);
      ip = address.getAddress();
    }
    if (caFile != null && certificateFile != null && keyFile != null) {
      PemTls files = new TlsFiles(certificateFile, keyFile).read(Optional.of(caFile));
      requireFit(files, datacenter); // before any port is bound
      tls = Optional.of(files);
      wan.caFile(caFile).certificateFile(certificateFile).keyFile(keyFile);
      return wan.verifyNames(verifyNames).build();
    }
    requireSafeWithoutTls(ip);
    // For trying it out: the datacenter that is joined needs no further option.
    boolean shares = !exports.isEmpty() || !imports.isEmpty();
    return (ip.isLoopbackAddress() ? wan.candidate(shares) : wan).build();
  }

  private void requireFit(PemTls files, String datacenter) throws KeyFileException {
    Optional<String> unfit =
        files.unfitness(
            verifyNames ? Optional.of(WanConfig.certificateName(datacenter)) : Optional.empty());
    if (unfit.isPresent()) {
      throw new KeyFileException(
          "--wan-cert-file: %s; 'paceline tls %s' creates a certificate"
              .formatted(unfit.get(), datacenter));
    }
  }

  private void requireSafeWithoutTls(InetAddress ip) {
    String files = "--wan-ca-file, --wan-cert-file and --wan-key-file";
    if (caFile != null || certificateFile != null || keyFile != null) {
      throw new IllegalArgumentException(files + " must be given together");
    }
    if (verifyNames) {
      throw new IllegalArgumentException("--wan-verify-names needs " + files);
    }
    if (!ip.isLoopbackAddress() && (bind != null || !join.isEmpty())) {
      throw new UnsafeBindException(
          "will not link datacenters on "
              + ip.getHostAddress()
              + " without TLS: any host could read and add services; give "
              + files);
    }
  }

  private static <T> void set(
      String flag, @Nullable T value, Function<T, WanConfig.Builder> setter) {
    ifGiven(value, given -> naming(flag, () -> setter.apply(given)));
  }
}
