package io.paceline.tools.kubernetes;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The blocks of commands in docs/how-to/operate-in-kubernetes.md. Each is handed out once.
 * Thread-safe.
 */
final class KubernetesGuide {
  private static final Pattern HEADING_OR_BLOCK =
      Pattern.compile("^## ([^\n]+)|^```sh\n(.*?)^```", Pattern.MULTILINE | Pattern.DOTALL);

  private final Map<String, Queue<String>> blocks = new LinkedHashMap<>();

  KubernetesGuide() throws IOException {
    String text =
        Files.readString(LocalKubernetes.PROJECT.resolve("docs/how-to/operate-in-kubernetes.md"));
    Queue<String> section = new ArrayDeque<>();
    for (Matcher found = HEADING_OR_BLOCK.matcher(text); found.find(); ) {
      if (found.group(1) != null) {
        section = blocks.computeIfAbsent(found.group(1), heading -> new ArrayDeque<>());
      } else {
        section.add(found.group(2));
      }
    }
  }

  /** The next block under a heading. */
  synchronized String take(String heading) {
    String block = blocks.getOrDefault(heading, new ArrayDeque<>()).poll();
    if (block == null) {
      throw new AssertionError("the guide has no further commands under: " + heading);
    }
    return block;
  }

  /** The headings with a block that was not taken. */
  synchronized List<String> remaining() {
    return blocks.entrySet().stream()
        .filter(section -> !section.getValue().isEmpty())
        .map(Map.Entry::getKey)
        .toList();
  }
}
