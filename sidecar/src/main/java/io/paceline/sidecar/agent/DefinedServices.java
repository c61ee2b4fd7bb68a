package io.paceline.sidecar.agent;

import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.local.OriginRegistry;
import io.paceline.catalog.registry.ServiceRegistry;
import io.paceline.catalog.snapshot.Origin;
import io.paceline.concurrent.Futures;
import io.paceline.concurrent.LoggingScheduler;
import io.paceline.concurrent.OwnedThreads;
import io.paceline.http.registration.Registration;
import io.paceline.wiring.StoredNames;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Syncs the agent's registrations with the definition files in a directory. Each reload compares
 * the definitions with the registry, so it also restores a service or check that was deregistered
 * or changed meanwhile. The registry knows which services came from files. The IDs of their checks
 * are remembered here, because a client may add a check to such a service, which a reload must
 * keep.
 *
 * <p>The directory is read on {@link #reload} and polled every {@value #POLL_SECONDS} s, which
 * works on every file system. All work runs on one dedicated thread.
 */
final class DefinedServices implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(DefinedServices.class);
  private static final long POLL_SECONDS = 2;
  private static final long REGISTER_SECONDS_MAX = 10;
  private static final long RETRY_SECONDS = 30;

  private final ServiceDirectory directory;
  private final OriginRegistry registry;
  private final Optional<StoredNames> storedCheckIds;
  private final ScheduledExecutorService thread =
      new LoggingScheduler(new OwnedThreads("paceline-service-files"));

  // Confined to that thread once it has started.
  private Set<String> checkIds = Set.of(); // of the registered checks that came from files
  private String seen = "";
  private boolean failed;
  private long retryAtNanos;

  private DefinedServices(
      ServiceDirectory directory, ServiceRegistry registry, Optional<Path> dataDirectory) {
    this.directory = directory;
    this.registry = new OriginRegistry(registry, Origin.Kind.FILE);
    this.storedCheckIds =
        dataDirectory.map(data -> new StoredNames(data.resolve("service-file-checks")));
  }

  /**
   * Registers the defined services.
   *
   * @param dataDirectory stores the IDs of the checks, so that a check is deregistered if its
   *     definition is deleted while the agent is stopped
   * @throws IllegalArgumentException naming the file, line and column of an error
   */
  static DefinedServices start(
      ServiceDirectory directory, ServiceRegistry registry, Optional<Path> dataDirectory) {
    DefinedServices services = new DefinedServices(directory, registry, dataDirectory);
    services.retryAtNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(RETRY_SECONDS);
    services.seen = directory.fingerprint();
    Map<String, Registration> defined = directory.read();
    services.checkIds = services.storedCheckIds.flatMap(StoredNames::read).orElse(Set.of());
    services.thread.execute(() -> services.apply(defined));
    services.thread.scheduleWithFixedDelay(
        () -> services.poll(false), POLL_SECONDS, POLL_SECONDS, TimeUnit.SECONDS);
    return services;
  }

  /** Reads the files even if they appear unchanged. Completes with one message per error. */
  CompletableFuture<List<String>> reload() {
    log.info("reloading the service files");
    return CompletableFuture.supplyAsync(() -> poll(true), thread);
  }

  private List<String> poll(boolean force) {
    List<String> mistakes = new ArrayList<>();
    try {
      String now = directory.fingerprint();
      boolean retry = failed && System.nanoTime() - retryAtNanos >= 0;
      if (force || retry || !now.equals(seen)) {
        seen = now;
        retryAtNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(RETRY_SECONDS);
        Map<String, Registration> defined = directory.reread(mistakes);
        mistakes.forEach(
            mistake -> log.error("{}; keeping the previous definitions of this file", mistake));
        apply(defined);
        if (failed) {
          mistakes.add("could not apply all service files; see the agent's log");
        }
      }
    } catch (RuntimeException e) {
      log.error(
          "could not reload the service files; keeping the current services: {}", e.getMessage());
      mistakes.add(String.valueOf(e.getMessage()));
    }
    return mistakes;
  }

  private void apply(Map<String, Registration> defined) {
    failed = false;
    registry.instances().stream()
        .map(ServiceInstance::id)
        .filter(id -> !defined.containsKey(id))
        .forEach(id -> await("deregister", id, registry.deregister(id)));
    defined.forEach(this::register);
    rememberChecks(defined.values());
  }

  /** After a failure, a check that is no longer defined may still be registered. */
  private void rememberChecks(Collection<Registration> defined) {
    Set<String> known = new LinkedHashSet<>(failed ? checkIds : Set.of());
    defined.stream().flatMap(Registration::checkIds).forEach(known::add);
    checkIds = known;
    storedCheckIds.ifPresent(names -> names.write(known));
  }

  private void register(String id, Registration wanted) {
    Predicate<String> fromFile = checkIds::contains; // the set is replaced, never modified
    CompletableFuture<Void> change =
        registry.change(
            draft -> {
              wanted.reconcile(draft, fromFile);
              return null;
            });
    await("register", id, change);
  }

  private void await(String what, String id, CompletableFuture<?> change) {
    try {
      change.orTimeout(REGISTER_SECONDS_MAX, TimeUnit.SECONDS).join();
      log.debug("{} {} to match the service files", what, id);
    } catch (RuntimeException e) {
      failed = true;
      Throwable cause = Futures.unwrap(e);
      log.error("could not {} {}; retrying in {} s: {}", what, id, RETRY_SECONDS, cause.toString());
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
