package io.paceline.consul;

import io.paceline.consul.embedded.ConsulConnection;
import io.paceline.consul.model.VirtualDriver;

/** Gives the tests of other packages the library's entry point in virtual time. */
public final class VirtualServers {
  private VirtualServers() {}

  public static ConsulConnection of(VirtualDriver driver) {
    return new ConsulConnection(driver.servers());
  }
}
