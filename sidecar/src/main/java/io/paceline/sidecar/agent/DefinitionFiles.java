package io.paceline.sidecar.agent;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import io.paceline.catalog.internal.registry.RegisteredCheck;
import io.paceline.catalog.internal.registry.RegisteredService;
import io.paceline.catalog.registry.HealthCheck;
import io.paceline.common.internal.validation.DisplayText;
import io.paceline.gossip.internal.node.GossipConfig;
import io.paceline.gossip.internal.replication.ReplicationConfig;
import io.paceline.http.internal.checks.CheckTargets;
import io.paceline.http.internal.registration.Registration;
import io.paceline.sidecar.agent.DefinitionFile.Content;
import io.paceline.sidecar.options.AgentOptions;
import io.paceline.sidecar.options.AgentSettings;
import io.paceline.sidecar.options.ConfigFile;
import io.paceline.sidecar.options.SourceFile;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the definitions in the {@code --config} file, and then those in {@code --service-dir}, in
 * file name order, ignoring subdirectories. The last valid definitions from each file are retained,
 * so that its services stay registered if it becomes invalid. Not thread-safe.
 */
final class DefinitionFiles {
  private static final Logger log = LoggerFactory.getLogger(DefinitionFiles.class);
  private static final Pattern FILE_NAMES = Pattern.compile("(?i)[^.].*\\.(json|hcl|ya?ml)");
  private static final int MAX_SERVICES = ReplicationConfig.DEFAULT.maxOwnerRecords();

  /**
   * The attributes that tell two versions of a file apart. Size and date are not enough: Nix and
   * Bazel give every file the same date, and {@code cp -p} keeps it. No program can set the ctime.
   */
  private static final String VERSION =
      FileSystems.getDefault().supportedFileAttributeViews().contains("unix")
          ? "unix:size,lastModifiedTime,fileKey,ctime"
          : "size,lastModifiedTime,fileKey,creationTime";

  private final Optional<Path> config;
  private final Optional<Path> directory;
  private final CheckTargets targets;
  private final boolean runsScripts;
  private Map<Path, Content> byFile = Map.of();
  // The warnings of this read and of the previous one. All files are read again while one is
  // invalid.
  private Set<String> warnings = new HashSet<>();
  private Set<String> previousWarnings = Set.of();
  // Not kept per file, so that a file can be renamed or be missing for a moment.
  private List<HealthCheck> acceptedScripts = List.of();

  private DefinitionFiles(AgentOptions options) {
    config = options.get(AgentSettings.CONFIG);
    directory = options.get(AgentSettings.SERVICE_DIR);
    targets = options.checkTargets();
    runsScripts = options.get(AgentSettings.SCRIPT_CHECKS).isPresent();
  }

  /** Returns a reader, or empty if the agent has neither of the two options. */
  static Optional<DefinitionFiles> of(AgentOptions options) {
    return Optional.of(new DefinitionFiles(options))
        .filter(files -> files.config.isPresent() || files.directory.isPresent());
  }

  /**
   * Reads all definitions.
   *
   * @throws IllegalArgumentException if a file is invalid; the message has one line for each such
   *     file
   */
  Definitions read() {
    List<String> mistakes = new ArrayList<>();
    Definitions all = reread(mistakes, /* acceptsScripts= */ true);
    requireNone(mistakes);
    return all;
  }

  /**
   * Reads all definitions, and applies every rule of registration that does not depend on the
   * member's heap or on its other services.
   *
   * @throws IllegalArgumentException with one line for each invalid file or refused definition
   */
  void validate(GossipConfig member) {
    requireNone(read().refusals(member));
  }

  private static void requireNone(List<String> mistakes) {
    if (!mistakes.isEmpty()) {
      throw new IllegalArgumentException(String.join("\n", mistakes));
    }
  }

  /**
   * Returns the current definitions. If a file is invalid, its previous definitions are used.
   *
   * @param mistakes receives each error
   * @param acceptsScripts whether a file may have new or changed script checks
   */
  Definitions reread(List<String> mistakes, boolean acceptsScripts) {
    previousWarnings = warnings;
    warnings = new HashSet<>();
    Map<Path, Content> now = new LinkedHashMap<>();
    Map<String, Registration> services = new LinkedHashMap<>();
    Map<String, Path> origins = new HashMap<>();
    boolean isFull = false;
    for (Path file : files()) {
      Content content = byFile.getOrDefault(file, Content.EMPTY);
      try {
        // Any number of files may follow, so don't spend time and memory on them.
        Content next = isFull ? content : readFile(file, content, origins);
        if (!isFull && services.size() + next.services().size() > MAX_SERVICES) {
          isFull = true;
          mistakes.add(
              "%s: a member may own at most %s services, so this file and the later ones are not applied"
                  .formatted(file, MAX_SERVICES));
        } else if (acceptsScripts || acceptedScripts.containsAll(next.scripts())) {
          content = next;
        } else {
          mistakes.add(file + " has a new or changed script check, which needs a reload");
        }
      } catch (IllegalArgumentException e) {
        mistakes.add(String.valueOf(e.getMessage()));
      }
      now.put(file, content);
      for (Registration registration : content.services()) {
        services.put(registration.instance().id(), registration);
        origins.put(registration.instance().id(), file);
      }
    }
    byFile = now;
    if (acceptsScripts) {
      acceptedScripts = now.values().stream().flatMap(file -> file.scripts().stream()).toList();
    }
    return withChecks(services, origins, mistakes);
  }

  private Content readFile(Path file, Content before, Map<String, Path> origins) {
    if (isEmpty(file)) {
      // Like Consul, accept an empty file. But if it previously had definitions, treat it as
      // invalid, because it is probably in the middle of being rewritten.
      if (before.services().isEmpty() && before.checks().isEmpty()) {
        return before;
      }
      String remedy = isConfig(file) ? "leave a comment in it" : "delete it";
      throw new IllegalArgumentException(
          file + " must have content; " + remedy + " to remove its definitions");
    }
    DefinitionFile parser = new DefinitionFile(file, targets, runsScripts, this::warn);
    Content content = isConfig(file) ? parser.read(ConfigFile.definitions(file)) : parser.read();
    Set<String> ids = new HashSet<>();
    for (Registration registration : content.services()) {
      String id = registration.instance().id();
      if (origins.containsKey(id) || !ids.add(id)) {
        throw new IllegalArgumentException(
            "%s: service id \"%s\" is defined twice, first in %s; give each instance its own id"
                .formatted(file, id, origins.getOrDefault(id, file)));
      }
    }
    if (!content.ignoredKeys().isEmpty()) {
      warn(
          "%s: ignoring %s, because a service file defines only services and checks"
              .formatted(file, DisplayText.excerpt(content.ignoredKeys().toString())));
    }
    return content;
  }

  private void warn(String warning) {
    if (warnings.add(warning) && !previousWarnings.contains(warning)) {
      log.warn("{}", warning);
    }
  }

  private static boolean isEmpty(Path file) {
    try {
      return Files.size(file) == 0;
    } catch (IOException _) {
      // The error will be reported when the file is read.
      return false;
    }
  }

  /**
   * Attaches each check to its service or to the node. As in Consul, standalone checks come last,
   * and if several checks share an ID, the last one wins.
   */
  private Definitions withChecks(
      Map<String, Registration> services, Map<String, Path> origins, List<String> mistakes) {
    List<RegisteredCheck> all = new ArrayList<>();
    Map<String, Path> checkFiles = new HashMap<>();
    services.forEach(
        (id, service) ->
            service.checks().forEach(check -> all.add(new RegisteredCheck(id, check))));
    for (Map.Entry<Path, Content> file : byFile.entrySet()) {
      for (RegisteredCheck check : file.getValue().checks()) {
        if (check.isOfNode() || services.containsKey(check.serviceId())) {
          all.add(check);
          checkFiles.put(check.id(), file.getKey());
        } else {
          mistakes.add(
              "%s: check \"%s\" belongs to the service ID \"%s\"; define that service in a file too"
                  .formatted(file.getKey(), check.id(), check.serviceId()));
        }
      }
    }
    Map<String, RegisteredCheck> byId = new LinkedHashMap<>();
    for (RegisteredCheck check : all) {
      if (byId.put(check.id(), check) != null) {
        warn(
            "check ID \"%s\" is defined twice; only the last definition runs, so rename one"
                .formatted(check.id()));
      }
    }
    Map<String, List<HealthCheck>> byOwner =
        byId.values().stream()
            .collect(
                groupingBy(RegisteredCheck::serviceId, mapping(RegisteredCheck::check, toList())));
    Function<String, List<HealthCheck>> checksOf = owner -> byOwner.getOrDefault(owner, List.of());
    services.replaceAll(
        (id, service) -> new Registration(service.instance(), checksOf.apply(id), service.token()));
    return new Definitions(services, checksOf.apply(RegisteredService.NODE), origins, checkFiles);
  }

  /** Returns a fingerprint that changes when a file is added, removed, modified or replaced. */
  String fingerprint() {
    StringBuilder text = new StringBuilder();
    for (Path file : files()) {
      try {
        text.append(file).append(' ').append(new TreeMap<>(Files.readAttributes(file, VERSION)));
        text.append('\n');
      } catch (IOException _) {
        text.append(file).append(" is going\n");
      }
    }
    return text.toString();
  }

  private List<Path> files() {
    Stream<Path> serviceFiles =
        directory.stream()
            .flatMap(path -> SourceFile.list("service directory", path, FILE_NAMES).stream())
            .filter(file -> !isConfig(file));
    return Stream.concat(config.stream(), serviceFiles).toList();
  }

  private boolean isConfig(Path file) {
    Path absolute = file.toAbsolutePath().normalize();
    return config.filter(path -> path.toAbsolutePath().normalize().equals(absolute)).isPresent();
  }
}
