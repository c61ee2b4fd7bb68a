package io.paceline.resolver;

import java.net.spi.InetAddressResolver;
import java.net.spi.InetAddressResolverProvider;

/**
 * The service provider that the JVM loads at its first name lookup. Applications use {@link
 * CatalogResolver} instead.
 *
 * <p>Only JDK 18 and later load this class.
 */
public final class CatalogResolverProvider extends InetAddressResolverProvider {
  /** Called by the JVM's service loader. */
  public CatalogResolverProvider() {}

  @Override
  public InetAddressResolver get(Configuration configuration) {
    ServedDomains.JVM.onLoaded();
    return new CatalogNames(ServedDomains.JVM, configuration.builtinResolver());
  }

  @Override
  public String name() {
    return "Paceline";
  }
}
