package io.paceline.system.kubernetes;

import io.paceline.testing.MarkdownPage;
import io.paceline.testing.MarkdownPage.Block;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Provides the shell command blocks from the Kubernetes tutorial and how-to guide. Each block can
 * be taken only once. Thread-safe.
 */
final class KubernetesGuide {
  private static final String HOW_TO = "docs/guide/kubernetes.md";

  private final List<Block> remaining = new ArrayList<>();

  KubernetesGuide() {
    Stream.of("docs/tutorials/kubernetes.md", HOW_TO)
        .flatMap(page -> MarkdownPage.read(page).blocks().stream())
        .filter(block -> block.language().equals("sh"))
        .forEach(remaining::add);
  }

  /** Removes and returns the next block under the given heading. */
  synchronized String take(String heading) {
    Block next = next(heading);
    remaining.remove(next);
    return next.text();
  }

  /** Returns the tutorial steps that come after the image build, without consuming them. */
  synchronized List<String> tutorial() {
    return remaining.stream()
        .filter(block -> block.heading().matches("[2-9]\\. .*"))
        .map(Block::text)
        .toList();
  }

  /** Returns the YAML block under the given heading in the how-to guide. */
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

  /** Returns the headings that still have unused blocks. */
  synchronized List<String> remaining() {
    return remaining.stream().map(Block::heading).distinct().toList();
  }
}
