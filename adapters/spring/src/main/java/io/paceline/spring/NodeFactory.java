package io.paceline.spring;

import io.paceline.Paceline;
import io.paceline.catalog.internal.server.ListenException;
import io.paceline.gossip.internal.embedded.GossipConfig;
import io.paceline.gossip.internal.host.DataDirectoryException;
import io.paceline.internal.settings.Setting;
import io.paceline.internal.settings.SettingValues;
import io.paceline.internal.settings.Settings;
import io.paceline.internal.wiring.PacelineInternals;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** Builds a node from the properties. Startup errors name the property to fix. */
final class NodeFactory {
  private static final String FAILED = "could not start its node";

  /** The first application on a host binds this port, and later ones use it as their seed. */
  private static final String SHARED_PORT = "127.0.0.1:" + GossipConfig.DEFAULT_PORT;

  private final MemberProperties properties;
  private final String application;
  private final List<PacelineCustomizer> customizers;

  private volatile boolean hasSeeds;
  private volatile String randomName = "";

  NodeFactory(
      MemberProperties properties, String application, List<PacelineCustomizer> customizers) {
    this.properties = properties;
    this.application = application;
    this.customizers = customizers;
  }

  /**
   * Returns a node that has bound its ports but has not started yet.
   *
   * @throws StartupException if a property is invalid, or a port or file is unusable
   */
  Paceline prepare() {
    try {
      SettingValues values = properties.read();
      hasSeeds = values.has(Settings.JOIN);
      addDefaults(values);
      // Skip the shutdown hook, because Spring closes the node after destroying the beans that use
      // it.
      Paceline.Builder builder = PacelineInternals.builder(values).shutdownHook(false);
      customizers.forEach(customizer -> customizer.customize(builder));
      return builder.prepare();
    } catch (DataDirectoryException e) {
      throw new StartupException(
          FAILED, e, "Set paceline.data-dir to a writable directory that no other node uses.");
    } catch (ListenException e) {
      throw new StartupException(
          FAILED,
          e,
          "Set %s to an address of this host and a free port; port 0 picks a free one."
              .formatted(address(e.protocol()).property()));
    } catch (IOException e) {
      throw new StartupException(
          FAILED, e, "Check the addresses and the files in the paceline.* properties.");
    } catch (IllegalArgumentException e) {
      throw new StartupException(
          FAILED, e, "Correct the paceline.* properties as described above.");
    }
  }

  /** Returns whether seeds were configured at the last startup, meaning that peers are expected. */
  boolean hasSeeds() {
    return hasSeeds;
  }

  /** Returns the node's name, or the application's name and address if that name is random. */
  String stableName(Paceline node) {
    return node.name().equals(randomName) ? application + "@" + node.address() : node.name();
  }

  private void addDefaults(SettingValues values) {
    // Add a random suffix, because replicas share the same properties. With a data directory, the
    // name must be stable, so the builder derives it from the path.
    if (!values.has(Settings.NODE) && !values.has(Settings.DATA_DIR)) {
      randomName = application + "-" + UUID.randomUUID().toString().substring(0, 8);
      values.set(Settings.NODE, randomName);
    }
    if (Stream.of(Settings.JOIN, Settings.BIND, Settings.CONSUL, Settings.AGENT)
        .noneMatch(values::has)) {
      values.set(Settings.JOIN, List.of(SHARED_PORT));
    }
  }

  private static Setting<String> address(ListenException.Protocol protocol) {
    return switch (protocol) {
      case DNS -> Settings.DNS;
      case GOSSIP, HTTP, METRICS -> Settings.BIND; // a node has no HTTP port
    };
  }
}
