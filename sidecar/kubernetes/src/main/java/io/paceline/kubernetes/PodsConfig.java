package io.paceline.kubernetes;

import io.paceline.common.internal.validation.Names;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Configures which pods are registered and how to reach the API server.
 *
 * @param node the name of the Kubernetes node
 * @param server the API server
 * @param account a mounted service account: a directory with {@code token} and {@code ca.crt}
 * @param allowed rules of the form {@code NAMESPACE:SERVICE}; each side may end in {@code *}
 * @param dataDirectory the registry's data directory
 */
public record PodsConfig(
    String node, URI server, Path account, List<String> allowed, Optional<Path> dataDirectory) {
  private static final Pattern NODE = Pattern.compile("[a-z0-9.-]{1,253}");
  private static final Pattern RULE = Pattern.compile("[a-z0-9*-]+:[\\w*-]+");

  /** Validates the settings, and throws {@link IllegalArgumentException} if one is invalid. */
  public PodsConfig {
    if (!isNodeName(node)) {
      throw new IllegalArgumentException(
          "the Kubernetes node (\"" + node + "\") must be a DNS name in lower case");
    }
    allowed = List.copyOf(allowed);
    for (String rule : allowed) {
      if (!RULE.matcher(rule).matches() || !Stream.of(rule.split(":")).allMatch(Names::isPattern)) {
        throw new IllegalArgumentException(
            "the rule \"" + rule + "\" must be NAMESPACE:SERVICE; each side may end in *");
      }
    }
    for (String file : List.of("token", "ca.crt")) {
      if (!Files.isReadable(account.resolve(file))) {
        throw new IllegalArgumentException(
            "could not read " + account.resolve(file) + "; is the service account mounted?");
      }
    }
  }

  static boolean isNodeName(String name) {
    return NODE.matcher(name).matches();
  }

  /**
   * Returns an ID for this Kubernetes cluster, derived from its CA certificate. The ID is needed
   * because a gossip pool may span several clusters.
   */
  String cluster() throws IOException {
    return NodeAgents.digest(Files.readString(account.resolve("ca.crt")));
  }

  boolean allows(String namespace, String service) {
    return allowed.stream()
        .map(rule -> rule.split(":"))
        .anyMatch(rule -> Names.matches(rule[0], namespace) && Names.matches(rule[1], service));
  }
}
