package io.paceline.sidecar.options;

import io.paceline.gossip.GossipConfig;
import io.paceline.gossip.cluster.Encryption;
import io.paceline.gossip.host.Cidr;
import io.paceline.http.access.Rights;
import io.paceline.http.checks.CheckTargets;
import io.paceline.http.server.HttpSecurity;
import io.paceline.http.server.HttpTokens;
import io.paceline.secrets.KeyFile;
import io.paceline.secrets.KeyFileException;
import io.paceline.secrets.SecretFile;
import io.paceline.sidecar.options.OptionValues.Block;
import io.paceline.sidecar.secrets.FollowedSecrets;
import io.paceline.tls.PemTls;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Keys, HTTP tokens and address lists. Nothing listens beyond loopback without protection. */
public final class SecurityOptions {
  @Option(
      names = "--key-file",
      paramLabel = "FILE",
      description = {
        "key that encrypts gossip, from 'paceline keygen'; required unless --bind is loopback",
        "The file is a keyring in Serf's format: a JSON array of Base64 keys of 16, 24 or"
            + " 32 bytes, with the primary key first. A file with one bare key also works. It"
            + " must have mode 0600. With --data-dir, a key rotation survives restarts until the"
            + " keys in this file change."
      })
  private @Nullable Path keyFile;

  @Option(
      names = "--http-tokens",
      paramLabel = "FILE",
      description = {
        "tokens of HTTP clients, from 'paceline tokengen'; required unless --http is loopback",
        "Each line of the file has the name, the hash and the rights of one token. The"
            + " agent reloads the file when it changes. To serve other hosts without tokens,"
            + " give --http-anonymous instead."
      })
  private @Nullable Path tokensFile;

  @Option(
      names = "--http-anonymous",
      paramLabel = "RIGHTS",
      description = {
        "rights of an HTTP request without a token (default: 'operate', or 'none' with"
            + " --http-tokens)",
        "Examples are 'read' and 'read,register:*'. Listing or changing the gossip keys"
            + " always requires a token."
      })
  private @Nullable String anonymous;

  @Option(
      names = "--encryption",
      paramLabel = "accept|send|require",
      description = {
        "how far an agent with a key encrypts its gossip (default: ${DEFAULT-VALUE})",
        "Lower it only while you encrypt a running cluster."
      })
  private String encryption = "require";

  @Option(
      names = "--allow",
      paramLabel = "CIDR",
      split = ",",
      converter = Block.class,
      description =
          "accept gossip and members only from these IPv4 or IPv6 blocks (default: all"
              + " addresses)")
  private List<Cidr> allow = List.of();

  @Option(
      names = "--check-allow",
      paramLabel = "CIDR",
      split = ",",
      converter = Block.class,
      description = "address blocks that health checks may connect to (default: this host only)")
  private List<Cidr> checkAllow = List.of();

  @Option(
      names = "--allow-unencrypted",
      description = {
        "allow unencrypted gossip on addresses other than loopback",
        "Gossip counts as unencrypted without --key-file, and while --encryption is not 'require'."
      })
  private boolean allowUnencrypted;

  private final FollowedSecrets secrets;

  SecurityOptions(FollowedSecrets secrets) {
    this.secrets = secrets;
  }

  public CheckTargets checkTargets() {
    return CheckTargets.of(checkAllow);
  }

  /** Configures a member that gossips on this address. */
  void protect(GossipConfig.Builder gossip, InetAddress ip) throws KeyFileException {
    gossip
        .keys(keyFile == null ? List.of() : KeyFile.read(keyFile))
        .encryption(
            OptionValues.naming(
                "--encryption", () -> Encryption.valueOf(encryption.toUpperCase(Locale.ROOT))))
        .allowUnencrypted(allowUnencrypted)
        .allow(allow.stream().map(Cidr::toString).toList())
        .checkTargets(checkTargets()::admits);
    // The library has the same rule, but its message cannot name the options.
    boolean open = keyFile == null || !encryption.equals("require");
    if (open && !allowUnencrypted && !ip.isLoopbackAddress()) {
      throw new UnsafeBindException(
          "will not gossip on "
              + ip.getHostAddress()
              + (keyFile == null
                  ? " without a key: any host could read it and join; create a key with"
                      + " 'paceline keygen --file FILE' and give --key-file FILE,"
                  : " while encryption is not required: any host could read it or join;"
                      + " give --encryption require,")
              + " or give --allow-unencrypted");
    }
  }

  /** The tokens and rights of an HTTP server on this address. */
  HttpSecurity http(InetAddress ip, Optional<PemTls> tls) throws IOException {
    Rights withoutToken = anonymousRights(ip);
    Path file = tokensFile;
    if (file == null) {
      return new HttpSecurity(HttpTokens.NONE::identify, withoutToken, tls);
    }
    Supplier<HttpTokens> tokens =
        secrets.follow(
            "tokens file " + file,
            () -> SecretFile.readHashes("tokens file", file),
            HttpTokens::parse);
    return new HttpSecurity(secret -> tokens.get().identify(secret), withoutToken, tls);
  }

  private Rights anonymousRights(InetAddress ip) throws IOException {
    if (anonymous != null) {
      try {
        return Rights.parse(anonymous);
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException("--http-anonymous: " + e.getMessage(), e);
      }
    }
    if (tokensFile != null) {
      return Rights.NONE;
    }
    if (ip.isLoopbackAddress()) {
      return Rights.OPERATE;
    }
    throw new UnsafeBindException(
        "will not serve HTTP on "
            + ip.getHostAddress()
            + " without tokens: any client could register services and stop the agent;"
            + " create one with 'paceline tokengen' and give --http-tokens FILE,"
            + " or give --http-anonymous read, or a loopback address");
  }
}
