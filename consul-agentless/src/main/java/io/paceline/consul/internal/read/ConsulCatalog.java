package io.paceline.consul.internal.read;

import io.paceline.catalog.internal.lookup.DefaultServiceCatalog;

/** A catalog that reads from Consul. Closing it closes its source. Thread-safe. */
public final class ConsulCatalog extends DefaultServiceCatalog {
  private final ConsulSource source;

  public ConsulCatalog(ConsulSource source) {
    super(source);
    this.source = source;
    subscribe();
  }

  @Override
  public ConsulSource source() {
    return source;
  }
}
