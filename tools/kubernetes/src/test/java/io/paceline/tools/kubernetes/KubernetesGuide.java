package io.paceline.tools.kubernetes;

import io.paceline.testing.MarkdownPage;
import io.paceline.testing.MarkdownPage.Block;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The blocks of commands in the tutorial and the how-to guide for Kubernetes. Each is handed out
 * once. Thread-safe.
 */
final class KubernetesGuide {
  private final List<Block> remaining = new ArrayList<>();

  KubernetesGuide() {
    Stream.of("docs/tutorials/kubernetes.md", "docs/how-to/operate-in-kubernetes.md")
        .flatMap(page -> MarkdownPage.read(page).blocks().stream())
        .filter(block -> block.language().equals("sh"))
        .forEach(remaining::add);
  }

  /** The next block under a heading. */
  synchronized String take(String heading) {
    Block next = next(heading);
    remaining.remove(next);
    return next.text();
  }

  /** The next block under a heading, without taking it. */
  synchronized String peek(String heading) {
    return next(heading).text();
  }

  private Block next(String heading) {
    return remaining.stream()
        .filter(block -> block.heading().equals(heading))
        .findFirst()
        .orElseThrow(() -> new AssertionError("no further commands under: " + heading));
  }

  /** The headings with a block that was not taken. */
  synchronized List<String> remaining() {
    return remaining.stream().map(Block::heading).distinct().toList();
  }
}
