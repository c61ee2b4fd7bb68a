package io.paceline.sidecar.agent;

import io.paceline.common.internal.concurrent.LoggingScheduler;
import io.paceline.common.internal.concurrent.OwnedThreads;
import io.paceline.common.internal.files.KeptCopies;
import io.paceline.common.internal.tls.PemTls;
import io.paceline.internal.settings.ConsulRole;
import io.paceline.internal.settings.Settings;
import io.paceline.internal.wiring.ConsulIntegration;
import io.paceline.sidecar.api.ReloadReport;
import io.paceline.sidecar.options.AgentOptions;
import io.paceline.sidecar.options.AgentSettings;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the files that the agent reads at run time: the configuration, service files, tokens,
 * keys and certificates. This class reloads the files on request and tracks which ones are invalid.
 * It also detects a full disk and kept copies of registrations in the data directory. Thread-safe.
 */
final class AgentFiles implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(AgentFiles.class);

  /**
   * How often secret files are polled. Without polling, a problem would go unnoticed until the
   * secret is next used.
   */
  private static final long CHECK_SECONDS = 10;

  private static final long MIN_FREE_BYTES = 1 << 20;

  private final AgentOptions options;
  private final Optional<DefinedServices> services;
  private final Optional<ConsulIntegration> consul;
  private final ConfiguredKeys keys;
  private final Map<String, PemTls> certificates;
  private final LoggingScheduler thread = new LoggingScheduler(new OwnedThreads("paceline-reload"));

  // Written only on the reload thread.
  private volatile List<String> secretErrors = List.of();
  private volatile List<String> configErrors = List.of();
  private volatile Optional<String> diskProblem = Optional.empty();
  private volatile List<Path> keptCopies = List.of();

  AgentFiles(
      AgentOptions options,
      Optional<DefinedServices> services,
      Optional<ConsulIntegration> consul,
      ConfiguredKeys keys) {
    this.options = options;
    this.services = services;
    this.consul = consul;
    this.keys = keys;
    certificates = new TreeMap<>(options.files().certificates());
    for (PemTls tls : certificates.values()) {
      thread.scheduleWithFixedDelay(() -> tls.warnOfExpiry(Instant.now()), 0, 1, TimeUnit.MINUTES);
    }
    if (options.files().hasSecrets()) {
      thread.scheduleWithFixedDelay(this::readSecrets, 0, CHECK_SECONDS, TimeUnit.SECONDS);
    }
    Optional<Path> data = options.get(Settings.DATA_DIR);
    if (data.isPresent()) {
      checkDisk(data.get());
      thread.scheduleWithFixedDelay(
          () -> checkDisk(data.get()), CHECK_SECONDS, CHECK_SECONDS, TimeUnit.SECONDS);
    }
  }

  /**
   * Returns true once the service files have been applied for the first time, or if there are none.
   */
  boolean hasStarted() {
    return services.map(DefinedServices::hasStarted).orElse(true);
  }

  /** Returns one message for each error found when the files were last read. */
  List<String> problems() {
    // The services are read from the configuration file too, so both can report the same error.
    List<String> ofServices =
        services.map(DefinedServices::problems).orElse(List.of()).stream()
            .filter(problem -> configErrors.stream().noneMatch(error -> error.startsWith(problem)))
            .toList();
    return Stream.of(configErrors, ofServices, secretErrors).flatMap(List::stream).toList();
  }

  /** Returns a message for a full disk, and one for each kept copy of the registrations. */
  List<String> diskProblems() {
    return Stream.concat(
            diskProblem.stream(),
            keptCopies.stream().filter(Files::exists).map(AgentFiles::describeCopy))
        .toList();
  }

  /**
   * In the merged file, the last line of a service wins, so the current registrations come last.
   * {@code cp -p} keeps the owner and the mode, and {@code awk} ends a truncated line.
   */
  private static String describeCopy(Path copy) {
    return ("a start did not restore all registrations, and kept them in %s; to restore them, fix"
            + " the cause in the log, stop the agent, and run in that directory: cp -p registrations"
            + " merged && awk 1 %2$s registrations > merged && mv merged registrations && rm %2$s;"
            + " this also brings back services that were deregistered since, but not damaged lines,"
            + " whose services must register again; to discard them, delete the copy")
        .formatted(copy, copy.getFileName());
  }

  /** Returns what needs attention although the agent is healthy, as in the middle of a rotation. */
  List<String> warnings() {
    return keys.warning().stream().toList();
  }

  /** Returns a message for each certificate that has expired or is not yet valid. */
  List<String> certificateProblems() {
    Instant now = Instant.now();
    return certificates.values().stream().flatMap(tls -> tls.invalidDates(now).stream()).toList();
  }

  /** Reloads all files immediately and logs the outcome. */
  CompletableFuture<ReloadReport> reload() {
    return CompletableFuture.supplyAsync(this::reloadAll, thread);
  }

  private ReloadReport reloadAll() {
    List<String> outcome = new ArrayList<>();
    services.ifPresent(defined -> defined.reload().join());
    if (options.get(AgentSettings.SERVICE_DIR).isPresent()) {
      outcome.add("read the service files");
    }
    if (options.files().hasSecrets()) {
      readSecrets();
      outcome.add("read the token files");
    }
    if (options.get(AgentSettings.CONFIG).isPresent()) {
      readConfig(outcome);
    }
    outcome.addAll(warnings());
    if (outcome.isEmpty() && configErrors.isEmpty()) {
      outcome.add("nothing to reload: there is no --config, --service-dir or token file");
    }
    List<String> errors = problems();
    if (errors.isEmpty()) {
      log.info("reload: {}", String.join("; ", outcome));
    } else {
      log.error("reload failed in part: {}", String.join("; ", errors));
    }
    return new ReloadReport(outcome, errors);
  }

  private void checkDisk(Path data) {
    try {
      keptCopies = KeptCopies.of(data.resolve("registrations"));
    } catch (IOException e) {
      log.debug("could not list {}", data, e);
    }
    File directory = data.toFile();
    // Ignore file systems that report a total size of zero, such as ramfs.
    long free = directory.getUsableSpace();
    diskProblem =
        directory.getTotalSpace() > 0 && free < MIN_FREE_BYTES
            ? Optional.of(
                "the disk that holds %s has %s KiB free, less than %s KiB, so registrations may fail"
                    .formatted(directory, free >> 10, MIN_FREE_BYTES >> 10))
            : Optional.empty();
  }

  private void readSecrets() {
    secretErrors = options.files().reloadSecrets();
  }

  private void readConfig(List<String> outcome) {
    try {
      AgentOptions next = options.reread();
      Optional<ConsulRole> wanted = CheckedOptions.of(next).member().consul();
      AgentOptions.Changes changes = options.apply(next);
      if (wanted.isPresent() && changes.applied().contains(Settings.CONSUL_NODE_META.name())) {
        consul
            .flatMap(ConsulIntegration::registrar)
            .ifPresent(node -> node.setMeta(wanted.get().nodeMeta()));
      }
      configErrors = List.of();
      outcome.add("read the configuration file");
      changes.applied().forEach(name -> outcome.add("applied the new " + name));
      changes
          .needRestart()
          .forEach(name -> outcome.add(name + " has changed, and needs a restart"));
    } catch (IllegalArgumentException | IOException e) {
      configErrors =
          List.of(e.getMessage() + "; the agent would not start with this configuration");
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
