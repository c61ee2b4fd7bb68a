package io.paceline.system.kubernetes;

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
  private static final String HOW_TO = "docs/how-to/operate-in-kubernetes.md";

  private final List<Block> remaining = new ArrayList<>();

  KubernetesGuide() {
    Stream.of("docs/tutorials/kubernetes.md", HOW_TO)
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

  /** The tutorial's steps that follow the build of the image, without taking them. */
  synchronized List<String> tutorial() {
    return remaining.stream()
        .filter(block -> block.heading().matches("[2-9]\\. .*"))
        .map(Block::text)
        .toList();
  }

  /** The YAML under a heading of the how-to guide. */
  String yaml(String heading) {
    return MarkdownPage.read(HOW_TO).blocks().stream()
        .filter(block -> block.heading().equals(heading) && block.language().equals("yaml"))
        .findFirst()
        .orElseThrow()
        .text();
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
