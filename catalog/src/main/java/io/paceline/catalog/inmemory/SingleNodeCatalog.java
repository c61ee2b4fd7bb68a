package io.paceline.catalog.inmemory;

import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.lookup.DefaultServiceCatalog;
import io.paceline.catalog.internal.registry.InMemoryBackend;
import io.paceline.catalog.internal.registry.LocalRegistry;
import io.paceline.catalog.internal.registry.Prober;
import io.paceline.catalog.internal.source.MemorySource;
import io.paceline.catalog.registry.CheckResult;
import io.paceline.catalog.registry.ServiceRegistry;
import io.paceline.common.internal.validation.Arguments;
import io.paceline.common.internal.validation.Names;
import java.util.concurrent.CompletableFuture;

/** A catalog backed by its own local registry. */
final class SingleNodeCatalog extends DefaultServiceCatalog implements InMemoryCatalog {
  private static final CheckResult NOT_RUN =
      CheckResult.critical("an in-memory catalog runs no network checks");

  private final NodeEntry node;
  private final LocalRegistry registry;

  private SingleNodeCatalog(NodeEntry node, MemorySource source) {
    super(source);
    this.node = node;
    var owner = new InMemoryBackend(node, source, () -> this, SingleNodeCatalog::requireLocal);
    Prober noNetwork = (_, _) -> CompletableFuture.completedFuture(NOT_RUN);
    this.registry = LocalRegistry.of(node.name(), owner, noNetwork);

    subscribe();
  }

  static SingleNodeCatalog create(String name, String address) {
    Arguments.require(!address.isEmpty(), "address", "\"\"", "not be empty");
    NodeEntry node = NodeEntry.builder(Names.require("node name", name), address, "").build();
    return new SingleNodeCatalog(node, new MemorySource());
  }

  private static void requireLocal(ServiceInstance instance) {
    if (instance.externalNode().isPresent()) {
      throw new IllegalArgumentException(
          "an in-memory catalog has no external nodes: give instance "
              + instance.id()
              + " an address instead");
    }
  }

  @Override
  public NodeEntry node() {
    return node;
  }

  @Override
  public ServiceRegistry registry() {
    return registry;
  }

  @Override
  public void close() {
    registry.close();
    super.close();
  }

  @Override
  public String toString() {
    return "InMemoryCatalog[" + node.name() + " at " + node.address() + "]";
  }
}
