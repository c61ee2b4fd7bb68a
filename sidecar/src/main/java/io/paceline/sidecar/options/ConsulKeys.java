package io.paceline.sidecar.options;

import io.paceline.settings.Setting;
import io.paceline.settings.Settings;
import java.util.Map;

/** The keys of a Consul agent's configuration that also work in our configuration file. */
final class ConsulKeys {
  /** Our setting for each key. A dot separates a section from a key inside it. */
  static final Map<String, Setting<?>> SETTINGS =
      Map.of(
          "skip_leave_on_interrupt", AgentSettings.SKIP_LEAVE_ON_INTERRUPT,
          "leave_on_terminate", AgentSettings.LEAVE_ON_TERMINATE,
          "dns_config.allow_stale", Settings.DNS_ALLOW_STALE);

  private ConsulKeys() {}

  /** Returns whether the key contains other keys, as {@code dns_config} does. */
  static boolean isSection(String key) {
    return SETTINGS.keySet().stream().anyMatch(path -> path.startsWith(key + "."));
  }
}
