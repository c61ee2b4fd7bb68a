package io.paceline.service;

/**
 * A further address of an instance, for instance the one that other networks use (Consul: {@code
 * ServiceAddress}).
 *
 * @param address IP address or host name
 * @param port 0 to 65535
 */
public record TaggedAddress(String address, int port) {
  public TaggedAddress {
    ServiceInstance.requirePort(port);
  }
}
