package io.paceline.spring;

import static java.util.stream.Collectors.joining;

import io.paceline.Paceline;
import io.paceline.catalog.ListenException;
import io.paceline.gossip.GossipConfig;
import io.paceline.gossip.GossipTuning;
import io.paceline.gossip.host.DataDirectoryException;
import io.paceline.gossip.host.LocalAddress;
import io.paceline.gossip.wan.WanConfig;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** Builds a node from the properties, and explains each failure in terms of them. */
final class NodeFactory {
  private static final String FAILED = "could not start its node";

  /** The first application of a host takes this port, and later ones join through it. */
  private static final String SHARED_PORT = "127.0.0.1:" + GossipConfig.DEFAULT_PORT;

  private final PacelineProperties properties;
  private final String application;
  private final List<PacelineCustomizer> customizers;

  NodeFactory(
      PacelineProperties properties, String application, List<PacelineCustomizer> customizers) {
    this.properties = properties;
    this.application = application;
    this.customizers = customizers;
  }

  /**
   * A node that has bound its ports and is not started yet.
   *
   * @throws StartupException if a property is invalid, or a port or file is unusable
   */
  Paceline prepare() {
    try {
      Paceline.Builder builder = builder();
      customizers.forEach(customizer -> customizer.customize(builder));
      return builder.prepare();
    } catch (DataDirectoryException e) {
      throw new StartupException(
          FAILED,
          e,
          "Set paceline.data-directory to a writable directory that no other node uses.");
    } catch (IOException e) {
      throw new StartupException(FAILED, e, remedy(e));
    } catch (IllegalArgumentException e) {
      throw new StartupException(
          FAILED,
          e,
          "Correct the paceline.* properties. A cluster across hosts needs paceline.seeds and"
              + " paceline.keys (or paceline.allow-unencrypted=true). paceline.bind is HOST[:PORT].");
    }
  }

  private String remedy(IOException problem) {
    String rebind = " to an address of this host and a free port; port 0 takes any.";
    if (problem instanceof ListenException port
        && port.protocol() == ListenException.Protocol.WAN) {
      return "Set paceline.wan.bind" + rebind;
    }
    return problem instanceof BindException
        ? "Set paceline.bind" + rebind
        : "Check paceline.bind and .advertise, and the files in paceline.key-file,"
            + " paceline.wan.ca-file, .cert-file and .key-file.";
  }

  /** Spring closes the node, after the beans that use it. */
  private Paceline.Builder builder() {
    Paceline.Builder builder =
        Paceline.builder()
            .shutdownHook(false)
            .join(seeds().toArray(String[]::new))
            .gossip(this::gossip);
    ifSet(properties.name()).or(this::defaultName).ifPresent(builder::name);
    ifSet(properties.bind()).ifPresent(builder::bind);
    ifSet(properties.advertise()).ifPresent(builder::advertise);
    ifSet(properties.dataDirectory()).map(Path::of).ifPresent(builder::dataDirectory);
    ifSet(properties.keyFile()).map(Path::of).ifPresent(builder::keyFile);
    if (!properties.keys().isEmpty()) {
      addKeys(builder);
    }
    return builder;
  }

  /**
   * Many instances of one application run with the same properties, so a number is added. A data
   * directory belongs to one name, which the builder derives from its path.
   */
  private Optional<String> defaultName() {
    return properties.dataDirectory().isEmpty()
        ? Optional.of(application + "-" + UUID.randomUUID().toString().substring(0, 8))
        : Optional.empty();
  }

  private List<String> seeds() {
    return properties.seeds().isEmpty() && properties.bind().isEmpty()
        ? List.of(SHARED_PORT)
        : properties.seeds();
  }

  private void addKeys(Paceline.Builder builder) {
    if (!properties.keyFile().isEmpty()) {
      throw new StartupException(
          "could not use both paceline.keys and paceline.key-file", "Remove one of them.");
    }
    try {
      builder.key(properties.keys().stream().collect(joining("\",\"", "[\"", "\"]")));
    } catch (IllegalArgumentException e) {
      throw new StartupException(
          "could not use paceline.keys",
          e,
          "Generate a key with `paceline keygen` or `openssl rand -base64 32`.");
    }
  }

  private GossipConfig.Builder gossip(GossipConfig.Builder config) {
    properties.tags().forEach(config::tag);
    return config
        .tuning(tuning().build())
        .allowUnencrypted(properties.allowUnencrypted())
        .leaveTimeout(properties.leaveTimeout())
        .wan(wan(properties.wan()))
        .label(properties.label());
  }

  private GossipTuning.Builder tuning() {
    return switch (properties.profile()) {
      case LAN -> GossipTuning.lan();
      case WAN -> GossipTuning.wan();
      case LOCAL -> GossipTuning.local();
    };
  }

  private static WanConfig wan(PacelineProperties.Wan properties) {
    try {
      WanConfig.Builder config =
          WanConfig.builder()
              .exports(properties.exports())
              .imports(properties.imports())
              .failoverOrder(properties.failover())
              .unlink(properties.unlink())
              .join(properties.join())
              .joinOnly(properties.joinOnly())
              .verifyNames(properties.verifyNames());
      Optional.ofNullable(properties.staleTime()).ifPresent(config::staleTime);
      if (!properties.bind().isEmpty()) {
        config.bind(address("paceline.wan.bind", properties.bind(), WanConfig.DEFAULT_PORT));
      }
      if (!properties.advertise().isEmpty()) {
        config.advertise(properties.advertise());
      }
      addTls(config, properties.caFile(), properties.certFile(), properties.keyFile());
      return config.build();
    } catch (IllegalArgumentException e) {
      throw new StartupException(FAILED, e, "Correct the paceline.wan.* properties.");
    }
  }

  private static void addTls(WanConfig.Builder config, String ca, String certificate, String key) {
    List<Path> files =
        Stream.of(ca, certificate, key).filter(file -> !file.isEmpty()).map(Path::of).toList();
    if (files.size() == 3) {
      config.caFile(files.get(0)).certificateFile(files.get(1)).keyFile(files.get(2));
    } else if (!files.isEmpty()) {
      throw new IllegalArgumentException("ca-file, cert-file and key-file must be set together");
    }
  }

  private static Optional<String> ifSet(String value) {
    return value.isEmpty() ? Optional.empty() : Optional.of(value);
  }

  private static InetSocketAddress address(String property, String text, int defaultPort) {
    try {
      return LocalAddress.parse(text, defaultPort);
    } catch (IOException | IllegalArgumentException e) {
      throw new StartupException(
          "could not use " + property, e, "Set " + property + " to HOST or HOST:PORT.");
    }
  }
}
