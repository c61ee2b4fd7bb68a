package io.paceline.wiring;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.registry.Acknowledgements;
import io.paceline.catalog.registry.CheckResult;
import io.paceline.catalog.registry.HealthCheck;
import io.paceline.catalog.registry.RegisteredCheck;
import io.paceline.catalog.registry.RegisteredService;
import io.paceline.catalog.registry.RegistryDraft;
import io.paceline.catalog.registry.ServiceRegistry;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** A registry whose services are copied to a further receiver, which must acknowledge them too. */
public final class AcknowledgingRegistry implements ServiceRegistry {
  private final ServiceRegistry registry;
  private final Supplier<CompletableFuture<Acknowledgements>> receiver;

  /**
   * @param receiver waits for what the registry has published before the call
   */
  public AcknowledgingRegistry(
      ServiceRegistry registry, Supplier<CompletableFuture<Acknowledgements>> receiver) {
    this.registry = registry;
    this.receiver = receiver;
  }

  @Override
  public CompletableFuture<Acknowledgements> drainAll() {
    CompletableFuture<Acknowledgements> ofMembers = registry.drainAll();
    return registry
        .change(draft -> true) // changes are published in call order
        .thenCompose(published -> receiver.get())
        .thenCombine(ofMembers, Acknowledgements::and);
  }

  @Override
  public CompletableFuture<Acknowledgements> acknowledged() {
    return receiver.get().thenCombine(registry.acknowledged(), Acknowledgements::and);
  }

  @Override
  public List<ServiceInstance> registrations() {
    return registry.registrations();
  }

  @Override
  public Optional<RegisteredService> service(String id) {
    return registry.service(id);
  }

  @Override
  public Map<String, RegisteredCheck> checks() {
    return registry.checks();
  }

  @Override
  public List<CheckReport> nodeChecks() {
    return registry.nodeChecks();
  }

  @Override
  public Subscription watchNodeChecks(Runnable listener, Executor executor) {
    return registry.watchNodeChecks(listener, executor);
  }

  @Override
  public <T> CompletableFuture<T> change(Function<? super RegistryDraft, T> change) {
    return registry.change(change);
  }

  @Override
  public CompletableFuture<Void> report(
      String id,
      String checkId,
      CheckResult result,
      Consumer<? super RegisteredService> precondition) {
    return registry.report(id, checkId, result, precondition);
  }

  @Override
  public CompletableFuture<Void> register(ServiceInstance instance, List<HealthCheck> checks) {
    return registry.register(instance, checks);
  }
}
