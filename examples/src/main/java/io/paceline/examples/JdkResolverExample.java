package io.paceline.examples;

import io.paceline.Paceline;
import io.paceline.resolver.CatalogResolver;
import java.net.InetAddress;
import java.security.Security;

/** Finds a service by {@link InetAddress}, as any library does; JDK 18 or newer. */
public final class JdkResolverExample {
  private JdkResolverExample() {}

  /**
   * Prints the address of a service that it registers itself.
   *
   * @param args seeds, {@code HOST} or {@code HOST:PORT}; none to be the first of a cluster
   */
  @SuppressWarnings("AddressSelection") // as libraries do
  public static void main(String[] args) throws Exception {
    // region resolver
    Security.setProperty("networkaddress.cache.ttl", "0"); // set this first: it is read once
    Security.setProperty("networkaddress.cache.negative.ttl", "0");

    Paceline paceline = Paceline.builder().join(args).start();
    CatalogResolver resolver =
        CatalogResolver.builder(paceline.catalog())
            .domain("paceline")
            .domain("service.consul")
            .install();

    paceline.register("shop", 8080);
    System.out.println(InetAddress.getByName("shop.paceline"));
    // endregion
    resolver.close();
    paceline.close();
  }
}
