package io.paceline.catalog;

import com.google.auto.value.AutoValue;
import io.paceline.validation.Arguments;

/**
 * A further address of an instance, for instance the one that other networks use (Consul: {@code
 * ServiceAddress}).
 */
@AutoValue
public abstract class TaggedAddress {

  TaggedAddress() {}

  /**
   * An IP address or host name with its port.
   *
   * @throws IllegalArgumentException unless the port is 0 to 65535
   */
  public static TaggedAddress of(String address, int port) {
    return new AutoValue_TaggedAddress(address, Arguments.uint16("port", port));
  }

  /** The IP address or host name. */
  public abstract String address();

  /** The port, 0 to 65535. */
  public abstract int port();
}
