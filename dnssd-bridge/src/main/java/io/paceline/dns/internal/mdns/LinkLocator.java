package io.paceline.dns.internal.mdns;

import io.paceline.common.internal.validation.DisplayText;
import java.net.InetAddress;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Identifies a network interface by an address, which may change or not exist yet.
 *
 * @param name what log messages call the link
 * @param address returns the current address. It runs on the mDNS thread, and must not block
 */
public record LinkLocator(String name, Supplier<Optional<InetAddress>> address) {
  public static LinkLocator of(InetAddress address) {
    return new LinkLocator(DisplayText.of(address), () -> Optional.of(address));
  }

  /** Returns the link of a node's advertised address. */
  public static LinkLocator advertised(Supplier<Optional<InetAddress>> address) {
    return new LinkLocator("the advertised address", address);
  }
}
