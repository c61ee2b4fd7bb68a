package io.paceline.sidecar.options;

import io.paceline.gossip.GossipConfig;
import io.paceline.gossip.host.Cidr;
import io.paceline.http.checks.CheckTargets;
import io.paceline.http.server.HttpToken;
import io.paceline.sidecar.options.OptionValues.Block;
import io.paceline.sidecar.options.OptionValues.TrueOrFalse;
import io.paceline.sidecar.secrets.FollowedSecrets;
import io.paceline.sidecar.secrets.KeyFile;
import io.paceline.sidecar.secrets.KeyFileException;
import io.paceline.sidecar.secrets.SecretFile;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Keys, the HTTP token and address lists. Nothing listens beyond loopback without protection. */
public final class SecurityOptions {
  @Option(
      names = "--key-file",
      paramLabel = "FILE",
      description = "gossip keyring from 'paceline keygen'; required beyond loopback")
  private @Nullable Path keyFile;

  @Option(
      names = "--http-token-file",
      paramLabel = "FILE",
      description = "token that HTTP clients must send, mode 0600; required beyond loopback")
  private @Nullable Path tokenFile;

  @Option(
      names = "--verify-incoming",
      paramLabel = "true|false",
      arity = "1",
      converter = TrueOrFalse.class,
      description = "with a key: reject unencrypted gossip (default: ${DEFAULT-VALUE})")
  private boolean verifyIncoming = true;

  @Option(
      names = "--verify-outgoing",
      paramLabel = "true|false",
      arity = "1",
      converter = TrueOrFalse.class,
      description = "with a key: encrypt outgoing gossip (default: ${DEFAULT-VALUE})")
  private boolean verifyOutgoing = true;

  @Option(
      names = "--allow",
      paramLabel = "CIDR",
      split = ",",
      converter = Block.class,
      description = "accept gossip and members only from these addresses (default: all)")
  private List<Cidr> allow = List.of();

  @Option(
      names = "--check-allow",
      paramLabel = "CIDR",
      split = ",",
      converter = Block.class,
      description = "addresses that health checks may connect to (default: this host only)")
  private List<Cidr> checkAllow = List.of();

  @Option(
      names = "--allow-unencrypted",
      description = "allow unencrypted gossip on non-loopback addresses")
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
        .verifyIncoming(verifyIncoming)
        .verifyOutgoing(verifyOutgoing)
        .allowUnencrypted(allowUnencrypted)
        .allow(allow)
        .checkTargets(checkTargets()::admits);
    // The library has the same rule, but its message cannot name the options.
    boolean open = keyFile == null || !verifyIncoming || !verifyOutgoing;
    if (open && !allowUnencrypted && !ip.isLoopbackAddress()) {
      throw new UnsafeBindException(
          "will not gossip on "
              + ip.getHostAddress()
              + (keyFile == null
                  ? " without a key: any host could read it and join; create a key with"
                      + " 'paceline keygen --file FILE' and give --key-file FILE,"
                  : " with verification off: any host could read it or join;"
                      + " leave --verify-incoming and --verify-outgoing on,")
              + " or give --allow-unencrypted");
    }
  }

  /** The token of an HTTP server on this address. */
  Optional<HttpToken> httpToken(InetAddress ip) throws IOException {
    Path file = tokenFile;
    if (file == null) {
      if (ip.isLoopbackAddress()) {
        return Optional.empty();
      }
      throw new UnsafeBindException(
          "will not serve HTTP on "
              + ip.getHostAddress()
              + " without a token: any client could register services and stop the agent;"
              + " give --http-token-file, or a loopback address");
    }
    return Optional.of(
        HttpToken.following(
            secrets.follow(
                "token file " + file,
                () -> SecretFile.read("token file", file).strip(),
                HttpToken::of)));
  }
}
