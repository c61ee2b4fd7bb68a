package io.paceline.examples;

import io.paceline.Paceline;

/** A member with gossip and DNS, which {@link Paceline} connects, starts and closes. */
public final class PacelineExample {
  private PacelineExample() {}

  /**
   * Answers on 127.0.0.1:8600.
   *
   * @param args seeds, {@code HOST} or {@code HOST:PORT}
   */
  public static void main(String[] args) throws Exception {
    // region member
    try (Paceline member = Paceline.builder().join(args).dns(8600).start()) {
      member.register("web", 8080);
      System.out.println("dig @127.0.0.1 -p 8600 web.service.consul SRV");
      Thread.currentThread().join(); // until the process is stopped
    }
    // endregion
  }
}
