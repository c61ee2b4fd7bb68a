package io.paceline.examples;

import io.paceline.Paceline;
import io.paceline.catalog.selection.ServiceChooser;
import java.time.Duration;

/** Registers "orders" with Consul's servers and finds "db" there, without a Consul agent. */
public final class AgentlessExample {
  private AgentlessExample() {}

  /**
   * Prints the address of an instance of "db".
   *
   * @param servers the HTTP addresses of Consul's servers
   */
  public static void main(String[] servers) throws Exception {
    // region agentless
    try (Paceline paceline = Paceline.builder().consul(servers).start()) {
      paceline.register("orders", 8080); // in Consul's catalog, until the program ends

      ServiceChooser db = paceline.service("db");
      System.out.println(db.await(Duration.ofMinutes(1)).socketAddress());
    }
    // endregion
  }
}
