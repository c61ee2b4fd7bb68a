package io.paceline.consul.internal.read;

import io.paceline.catalog.internal.front.CatalogFront;

/** A catalog that reads from Consul. Closing it closes its source. Thread-safe. */
public final class ConsulFront extends CatalogFront {
  private final ConsulSource source;

  public ConsulFront(ConsulSource source) {
    super(source);
    this.source = source;
    subscribe();
  }

  @Override
  public ConsulSource source() {
    return source;
  }
}
