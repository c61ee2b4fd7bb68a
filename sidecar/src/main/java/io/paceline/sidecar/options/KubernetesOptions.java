package io.paceline.sidecar.options;

import io.paceline.kubernetes.PodsConfig;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The registration of annotated pods. */
final class KubernetesOptions {
  private static final String HOST = "KUBERNETES_SERVICE_HOST";
  private static final String PORT = "KUBERNETES_SERVICE_PORT";

  @Option(
      names = "--kubernetes-node",
      paramLabel = "NAME",
      description = "register the annotated pods that run on this Kubernetes node")
  private @Nullable String node;

  @Option(
      names = "--kubernetes-allow",
      paramLabel = "NAMESPACE:SERVICE",
      split = ",",
      description = {
        "service names that the pods of a namespace may register (default: *:*)",
        "Both the namespace and the service may end in '*'."
      })
  private List<String> allowed = List.of();

  @Option(
      names = "--kubernetes-account",
      paramLabel = "DIR",
      description =
          "directory with the files 'token' and 'ca.crt' for the API server (default: the"
              + " service account of the pod)")
  private @Nullable Path account;

  /** Absent without {@code --kubernetes-node}. */
  Optional<PodsConfig> config(Map<String, String> environment, Optional<Path> dataDirectory) {
    if (node == null) {
      if (!allowed.isEmpty() || account != null) {
        throw new IllegalArgumentException(
            "--kubernetes-allow and --kubernetes-account need --kubernetes-node");
      }
      return Optional.empty();
    }
    return Optional.of(
        new PodsConfig(
            node,
            server(environment),
            account == null ? Path.of("/var/run/secrets/kubernetes.io/serviceaccount") : account,
            allowed.isEmpty() ? List.of("*:*") : allowed,
            dataDirectory));
  }

  private static URI server(Map<String, String> environment) {
    String host = environment.getOrDefault(HOST, "");
    String port = environment.getOrDefault(PORT, "");
    try {
      return new URI("https", null, host, Integer.parseInt(port), "/", null, null);
    } catch (URISyntaxException | NumberFormatException e) {
      throw new IllegalArgumentException(
          "--kubernetes-node needs the API server in %s (\"%s\") and %s (\"%s\"), as in a pod"
              .formatted(HOST, host, PORT, port),
          e);
    }
  }
}
