package io.paceline.catalog.local;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.registry.CheckResult;
import io.paceline.catalog.registry.HealthCheck;
import io.paceline.catalog.registry.RegisteredCheck;
import io.paceline.catalog.registry.RegisteredService;
import io.paceline.catalog.registry.RegistryDraft;
import io.paceline.catalog.registry.ServiceRegistry;
import io.paceline.concurrent.Futures;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A registry that runs health checks in this process and publishes through a {@link RegistryOwner}.
 * A gossip node has its own; create one only to publish to another kind of catalog. All changes run
 * on the check timer's thread, which starts on demand and never blocks on the disk or the catalog.
 *
 * <pre>
 * change -> draft -> room in the catalog? -> stored -> published -> the future is done
 * new status of a check -> published at once -> stored soon
 * new output of a check -> shown by this registry at once -> published within 5 minutes
 * </pre>
 *
 * <p>Check results are published before they are stored: a full or slow disk must not hide that a
 * service is critical.
 */
public final class LocalRegistry implements ServiceRegistry, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LocalRegistry.class);

  private final RegistryOwner owner;
  private final CheckTimer timer;
  private final Prober prober;
  private final HealthChecks running;
  private final AliasChecks aliases;
  private final RegistryWriter writer;
  private final DeferredOutputs outputs;
  private final List<Runnable> nodeWatchers = new CopyOnWriteArrayList<>();

  /** Calls that {@link #close} has to fail: the timer drops its queue. */
  private final Set<RegistryChange<?>> pending = ConcurrentHashMap.newKeySet();

  /** Replaced by the timer's thread, read by any. */
  private volatile RegistryState state = RegistryState.EMPTY;

  private volatile Shown shown = new Shown(RegistryState.EMPTY, List.of());

  /** Cached, because each health query reads it. */
  private record Shown(RegistryState state, List<ServiceInstance> services) {}

  // Confined to the timer's thread.

  /** Completes when readers see everything published so far; never fails. */
  private CompletableFuture<Void> published = CompletableFuture.completedFuture(null);

  /**
   * An empty registry.
   *
   * @param prober runs the network checks; the registry closes it
   */
  public static LocalRegistry of(String nodeName, RegistryOwner owner, Prober prober) {
    requireNonNull(nodeName, "nodeName");
    requireNonNull(prober, "prober");
    return new LocalRegistry(
        nodeName,
        owner,
        prober,
        new ThreadedTimer("paceline-" + nodeName + "-checks"),
        new SplittableRandom(),
        System::currentTimeMillis);
  }

  LocalRegistry(
      String nodeName,
      RegistryOwner owner,
      Prober prober,
      CheckTimer timer,
      RandomGenerator random,
      LongSupplier epochMillis) {
    this.owner = owner;
    this.timer = timer;
    this.prober = prober;
    this.writer =
        new RegistryWriter(nodeName, owner, timer, epochMillis, () -> state, this::commit);
    this.outputs = new DeferredOutputs(timer, this::publishResults);
    this.aliases = new AliasChecks(nodeName, owner::catalog, () -> state, timer);
    this.running = new HealthChecks(new Results(), aliases, timer, random, prober);
  }

  // Reading.

  @Override
  @SuppressWarnings("ReferenceEquality") // a state is replaced as a whole
  public List<ServiceInstance> registrations() {
    RegistryState current = state;
    Shown last = shown;
    if (last.state() != current) {
      last = new Shown(current, current.shown());
      shown = last;
    }
    return last.services();
  }

  @Override
  public Map<String, RegisteredCheck> checks() {
    return state.checks();
  }

  @Override
  public List<CheckReport> nodeChecks() {
    return state.nodeChecks();
  }

  @Override
  public Subscription watchNodeChecks(Runnable listener, Executor executor) {
    requireNonNull(listener, "listener");
    requireNonNull(executor, "executor");
    // by a future, so that neither the executor nor the listener can throw into the registry
    Runnable notify = () -> published.thenRunAsync(listener, executor);
    nodeWatchers.add(notify);
    return () -> nodeWatchers.remove(notify);
  }

  // Changes.

  @Override
  public CompletableFuture<Void> register(ServiceInstance instance, List<HealthCheck> checks) {
    List<HealthCheck> copy = List.copyOf(checks);
    LocalService.requireValid(instance.id(), copy);
    return change(
        draft -> {
          draft.register(instance, copy);
          return null;
        });
  }

  @Override
  public <T> CompletableFuture<T> change(Function<? super RegistryDraft, T> change) {
    RegistryChange<T> call = new RegistryChange<>(requireNonNull(change, "change"));
    return submit(call, () -> writer.add(call));
  }

  private <T> CompletableFuture<T> submit(RegistryChange<T> call, Runnable task) {
    pending.add(call);
    call.done().whenComplete((result, failure) -> pending.remove(call));
    if (!timer.execute(task)) {
      call.fail(owner.closed());
    }
    return call.done();
  }

  private void commit(RegistryBatch batch) {
    Map<String, Optional<LocalService>> latest = new LinkedHashMap<>();
    Map<String, Optional<LocalService>> undo = new LinkedHashMap<>();
    batch
        .changes()
        .forEach(
            (id, now) -> {
              Optional<LocalService> before = Optional.ofNullable(state.services().get(id));
              latest.put(id, now.map(s -> before.map(s::withResultsOf).orElse(s)));
              undo.put(id, before);
            });
    batch.accepted().forEach(pending::remove); // stored: close() must not fail them
    replace(latest, false);
    publish(batch.modified())
        .whenComplete(
            (ok, failure) -> {
              if (failure == null) {
                latest.forEach(
                    (id, now) -> RegistryLog.onChange(id, requireNonNull(undo.get(id)), now));
                batch.succeed();
              } else {
                pending.addAll(batch.accepted());
                if (!timer.execute(() -> undo(undo, batch, failure))) {
                  batch.fail(owner.closed());
                }
              }
            });
  }

  /**
   * Rolls back a change that no longer fits because check results grew after the capacity check.
   */
  private void undo(
      Map<String, Optional<LocalService>> changes, RegistryBatch batch, Throwable failure) {
    replace(changes, false);
    publish(changes.keySet());
    writer.storeResultsSoon();
    batch.fail(Futures.unwrap(failure));
  }

  private void replace(Map<String, Optional<LocalService>> changes, boolean atOnce) {
    if (!changes.isEmpty()) {
      state = state.with(changes);
      changes.forEach(
          (id, service) ->
              service.ifPresentOrElse(s -> running.run(s, atOnce), () -> running.stop(id)));
    }
  }

  private CompletableFuture<Void> publish(Collection<String> ids) {
    if (ids.isEmpty()) {
      return published;
    }
    ids.forEach(outputs::onPublished);
    aliases.onChange();
    CompletableFuture<Void> seen = owner.publish(state.shown(ids), state.removed(ids));
    published = seen.handle((ok, failure) -> null);
    if (ids.contains(RegisteredService.NODE)) {
      nodeWatchers.forEach(Runnable::run);
    }
    return seen;
  }

  // Restart.

  /**
   * Restores stored services into an empty registry. Each check keeps its last status and runs
   * immediately. Services that exceed the catalog's limits are logged and dropped.
   *
   * @return completes when every reader at this node sees the services
   */
  public CompletableFuture<Void> restore(Map<String, RegisteredService> stored) {
    RegistryChange<Void> call = new RegistryChange<>(draft -> null);
    return submit(
        call,
        () -> {
          Map<String, Optional<LocalService>> restored = new LinkedHashMap<>();
          stored.forEach(
              (id, service) -> restored.put(id, Optional.of(LocalService.afterRestart(service))));
          replace(restored, true);
          restored.keySet().stream().filter(id -> !id.isEmpty()).forEach(this::publishRestored);
          published.thenRun(call::succeed);
        });
  }

  private void publishRestored(String id) {
    publish(List.of(id))
        .exceptionally(
            failure -> {
              String reason = Futures.unwrap(failure).getMessage();
              LOG.warn("could not restore service {}; dropping it: {}", id, reason);
              timer.execute(() -> replace(Map.of(id, Optional.empty()), false));
              return null;
            });
  }

  // Results.

  @Override
  public CompletableFuture<Void> report(String id, String checkId, CheckResult result) {
    requireNonNull(id, "id");
    requireNonNull(checkId, "checkId");
    requireNonNull(result, "result");
    RegistryChange<Void> report = new RegistryChange<>(draft -> null);
    return submit(
        report,
        () -> {
          try {
            running.report(id, checkId, result);
            published.thenRun(report::succeed);
          } catch (IllegalArgumentException e) {
            report.fail(e);
          }
        });
  }

  private void publishResults(String id) {
    publish(List.of(id))
        .exceptionally(
            failure -> {
              LOG.debug("could not publish a result of service {}", id, failure);
              return null;
            });
    writer.storeResultsSoon();
  }

  /** Receives check results. */
  private final class Results implements HealthChecks.Listener {
    @Override
    public void onResult(String id, CheckReport result, boolean urgent) {
      state = state.withResult(id, result);
      if (urgent) {
        RegistryLog.onStatus(id, result);
        publishResults(id);
      } else {
        outputs.defer(id);
        writer.storeResultsAtClose();
      }
    }

    @Override
    public void onCriticalForTooLong(String id, HealthCheck check) {
      if (!id.isEmpty()) {
        LOG.warn("deregistering service {}: its {} was critical for too long", id, check);
        deregister(id)
            .exceptionally(
                failure -> {
                  LOG.warn("could not deregister service {}; retrying later", id, failure);
                  return false;
                });
      }
    }
  }

  /** The registry's threads have ended when it returns. Idempotent. */
  @Override
  public synchronized void close() {
    timer.close();
    running.stopAll();
    prober.close();
    writer.close();
    pending.forEach(call -> call.fail(owner.closed()));
  }
}
