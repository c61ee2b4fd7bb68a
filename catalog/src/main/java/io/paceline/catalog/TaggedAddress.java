package io.paceline.catalog;

import static java.util.Objects.requireNonNull;

import io.paceline.validation.Arguments;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A further address of an instance, for instance the one that other networks use (Consul: {@code
 * ServiceAddress}).
 */
public final class TaggedAddress {

  private final String address;
  private final int port;

  private TaggedAddress(String address, int port) {
    this.address = requireNonNull(address, "address");
    this.port = Arguments.uint16("port", port);
  }

  /**
   * An IP address or host name with its port.
   *
   * @throws IllegalArgumentException unless the port is 0 to 65535
   */
  public static TaggedAddress of(String address, int port) {
    return new TaggedAddress(address, port);
  }

  /** The IP address or host name. */
  public String address() {
    return address;
  }

  /** The port, 0 to 65535. */
  public int port() {
    return port;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof TaggedAddress that && address.equals(that.address) && port == that.port;
  }

  @Override
  public int hashCode() {
    return Objects.hash(address, port);
  }

  @Override
  public String toString() {
    return "TaggedAddress[address=%s, port=%s]".formatted(address, port);
  }
}
