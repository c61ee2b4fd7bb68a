package io.paceline.sidecar.agent;

import io.paceline.common.files.FileProblem;
import io.paceline.http.checks.CheckTargets;
import io.paceline.http.registration.Registration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Reads a directory's {@code *.json}, {@code *.yaml} and {@code *.yml} files in name order, without
 * subdirectories. It remembers each file's last valid definitions, so an invalid file keeps its
 * services. Not thread-safe.
 */
final class ServiceDirectory {
  private final Path directory;
  private final CheckTargets targets;
  private Map<Path, List<Registration>> byFile = new TreeMap<>();

  ServiceDirectory(Path directory, CheckTargets targets) {
    this.directory = directory;
    this.targets = targets;
  }

  /**
   * Reads all definitions, by ID. Nothing changes on failure.
   *
   * @throws IllegalArgumentException naming the file, line and column of an error
   */
  Map<String, Registration> read() {
    List<String> mistakes = new ArrayList<>();
    Map<Path, List<Registration>> before = byFile;
    Map<String, Registration> all = reread(mistakes);
    if (!mistakes.isEmpty()) {
      byFile = before;
      throw new IllegalArgumentException(mistakes.get(0));
    }
    return all;
  }

  /**
   * The current definitions, by ID. An invalid file keeps its previous definitions.
   *
   * @param mistakes receives each error
   */
  Map<String, Registration> reread(List<String> mistakes) {
    Map<Path, List<Registration>> now = new TreeMap<>();
    Map<String, Registration> all = new LinkedHashMap<>();
    for (Path file : files()) {
      List<Registration> definitions = byFile.getOrDefault(file, List.of());
      if (definitions.isEmpty() && isEmpty(file)) {
        continue; // Consul accepts an empty file; one that had services is probably being written
      }
      try {
        List<Registration> read = DefinitionFile.read(file, targets);
        requireOwnIds(file, read, all);
        definitions = read;
      } catch (IllegalArgumentException e) {
        mistakes.add(String.valueOf(e.getMessage()));
      }
      now.put(file, definitions);
      definitions.forEach(one -> all.putIfAbsent(one.instance().id(), one));
    }
    byFile = now;
    return all;
  }

  private static boolean isEmpty(Path file) {
    try {
      return Files.size(file) == 0;
    } catch (IOException e) {
      return false; // Reading the file reports the problem.
    }
  }

  private static void requireOwnIds(
      Path file, List<Registration> read, Map<String, Registration> earlier) {
    Map<String, Registration> known = new LinkedHashMap<>(earlier);
    for (Registration one : read) {
      if (known.put(one.instance().id(), one) != null) {
        throw new IllegalArgumentException(
            file + ": service id \"" + one.instance().id() + "\" is defined twice");
      }
    }
  }

  /** Changes when a file is added, removed or modified. */
  String fingerprint() {
    StringBuilder text = new StringBuilder();
    for (Path file : files()) {
      try {
        text.append(file).append(' ').append(Files.size(file)).append(' ');
        text.append(Files.getLastModifiedTime(file)).append('\n');
      } catch (IOException e) {
        text.append(file).append(" is going\n");
      }
    }
    return text.toString();
  }

  private List<Path> files() {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.filter(ServiceDirectory::isDefinition).sorted().toList();
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "could not read service directory "
              + directory
              + ": "
              + FileProblem.describe(directory, e),
          e);
    }
  }

  private static boolean isDefinition(Path file) {
    String name = file.getFileName().toString();
    boolean named = name.endsWith(".json") || name.endsWith(".yaml") || name.endsWith(".yml");
    return named && !name.startsWith(".") && Files.isRegularFile(file);
  }
}
