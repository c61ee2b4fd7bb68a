package io.paceline.gossip.internal.node;

import io.paceline.catalog.HostAndPort;

/**
 * The ways to write a seed. This module joins only hosts, but must recognize the other forms, or it
 * would try to resolve them as host names. A host that is called {@code srv}, {@code mdns} or
 * {@code exec} is written with its port.
 */
public enum SeedForm {
  HOST(""),
  MDNS("mdns"),
  SRV("srv:"),
  EXEC("exec:");

  private final String prefix;

  SeedForm(String prefix) {
    this.prefix = prefix;
  }

  /** Returns the text with which every seed of this form starts. */
  public String prefix() {
    return prefix;
  }

  /** Returns the form of a seed, which may still be malformed. */
  public static SeedForm of(String seed) {
    if (seed.equals(MDNS.prefix)) {
      return MDNS;
    }
    if (SRV.isPrefixOf(seed)) {
      return SRV;
    }
    return EXEC.isPrefixOf(seed) ? EXEC : HOST;
  }

  private boolean isPrefixOf(String seed) {
    return seed.startsWith(prefix) && !seed.substring(prefix.length()).matches("\\d+");
  }

  /**
   * Parses {@code HOST} or {@code HOST:PORT}.
   *
   * @throws IllegalArgumentException if the seed is malformed, or has another form
   */
  public static HostAndPort parseHost(String seed) {
    SeedForm form = of(seed);
    if (form != HOST) {
      // The rest of the seed is omitted, because a command may contain a secret.
      throw new IllegalArgumentException(
          "a seed must be HOST or HOST:PORT here; \""
              + form.prefix
              + "\" works only in Paceline.builder().join(...), which is in the artifact"
              + " io.paceline:paceline, and in the agent's --join");
    }
    return HostAndPort.parse(seed, GossipConfig.DEFAULT_PORT);
  }
}
