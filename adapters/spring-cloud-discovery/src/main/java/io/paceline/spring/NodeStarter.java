package io.paceline.spring;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.ListenException;
import io.paceline.gossip.GossipConfig;
import io.paceline.gossip.GossipNode;
import io.paceline.gossip.host.DataDirectoryException;
import io.paceline.gossip.host.LocalAddress;
import io.paceline.gossip.wan.WanConfig;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts a node from the properties, and explains each failure in terms of them. */
final class NodeStarter {
  private static final Logger LOG = LoggerFactory.getLogger(NodeStarter.class);
  private static final String LOOPBACK = "127.0.0.1";
  private static final String FAILED = "could not start its node";

  private NodeStarter() {}

  /**
   * Starts the node.
   *
   * @param sharedPort the loopback port at which nodes without a configured address find each other
   * @throws StartupException if a property is invalid, or the port or data directory is unusable
   */
  static GossipNode start(PacelineProperties properties, String application, int sharedPort) {
    try {
      GossipConfig.Builder config = config(properties, application);
      return properties.bind().isEmpty()
          ? startOnLoopback(config, properties, sharedPort)
          : GossipNode.start(config.bind(bindAddress(properties)).build());
    } catch (DataDirectoryException e) {
      throw new StartupException(
          FAILED,
          e,
          "Set paceline.data-directory to a writable directory that no other node uses.");
    } catch (IOException e) {
      throw new StartupException(FAILED, e, remedy(e, properties));
    } catch (IllegalArgumentException e) {
      throw new StartupException(
          FAILED,
          e,
          "Correct the paceline.* properties. A cluster across hosts needs paceline.bind,"
              + " paceline.seeds and paceline.keys.");
    }
  }

  private static String remedy(IOException problem, PacelineProperties properties) {
    String rebind = " to an address of this host and a free port; port 0 takes any.";
    if (problem instanceof ListenException port
        && port.protocol() == ListenException.Protocol.WAN) {
      return "Set paceline.wan.bind" + rebind;
    }
    return problem instanceof BindException || properties.wan().caFile().isEmpty()
        ? "Set paceline.bind" + rebind
        : "Check paceline.wan.ca-file, .cert-file and .key-file.";
  }

  /** The first application of a host takes the shared port, and later ones join through it. */
  private static GossipNode startOnLoopback(
      GossipConfig.Builder config, PacelineProperties properties, int sharedPort)
      throws IOException {
    try {
      return GossipNode.start(config.bind(LOOPBACK, sharedPort).build());
    } catch (BindException e) {
      if (!properties.advertise().isEmpty()) {
        throw e; // the advertised address does not lead to another port
      }
      String shared = LOOPBACK + ":" + sharedPort;
      List<String> seeds = properties.seeds().isEmpty() ? List.of(shared) : properties.seeds();
      LOG.info("{} is in use; gossiping on a free port and joining through {}", shared, seeds);
      return GossipNode.start(config.bind(LOOPBACK, 0).seeds(seeds).build());
    }
  }

  private static InetSocketAddress bindAddress(PacelineProperties properties) {
    InetSocketAddress bind = address("paceline.bind", properties.bind(), GossipConfig.DEFAULT_PORT);
    if (!bind.getAddress().isLoopbackAddress()
        && properties.keys().isEmpty()
        && !properties.allowUnencrypted()) {
      throw new StartupException(
          FAILED + ": gossip on " + properties.bind() + " would be unencrypted",
          "Set paceline.keys to the cluster's key, or set paceline.allow-unencrypted=true.");
    }
    return bind;
  }

  private static GossipConfig.Builder config(PacelineProperties properties, String application) {
    GossipConfig.Builder config =
        preset(properties, name(properties, application))
            .seeds(properties.seeds())
            .tags(properties.tags())
            .keys(keys(properties.keys()))
            .allowUnencrypted(properties.allowUnencrypted())
            .leaveTimeout(properties.leaveTimeout())
            .wan(wan(properties.wan()))
            .label(properties.label());
    if (!properties.advertise().isEmpty()) {
      config.advertise(
          address("paceline.advertise", properties.advertise(), GossipConfig.DEFAULT_PORT));
    }
    if (!properties.dataDirectory().isEmpty()) {
      config.dataDirectory(Path.of(properties.dataDirectory()));
    }
    return config;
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

  private static GossipConfig.Builder preset(PacelineProperties properties, String name) {
    return switch (properties.profile()) {
      case LAN -> GossipConfig.lan(name);
      case WAN -> GossipConfig.wan(name);
      case LOCAL -> GossipConfig.local(name);
    };
  }

  /** Many instances of one application run with the same properties, so a number is added. */
  private static String name(PacelineProperties properties, String application) {
    return properties.name().isEmpty()
        ? application + "-" + UUID.randomUUID().toString().substring(0, 8)
        : properties.name();
  }

  private static List<Bytes> keys(List<String> base64) {
    try {
      return base64.stream().map(Base64.getDecoder()::decode).map(Bytes::wrap).toList();
    } catch (IllegalArgumentException e) {
      // Without the cause, which quotes a part of the key.
      throw new StartupException(
          "could not use paceline.keys: a key is not Base64",
          "Generate a key with `paceline keygen` or `openssl rand -base64 32`.");
    }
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
