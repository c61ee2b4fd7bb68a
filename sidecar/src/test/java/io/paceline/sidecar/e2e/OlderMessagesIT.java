package io.paceline.sidecar.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.GossipNode;
import io.paceline.testing.ChildProcess;
import io.paceline.testing.Extended;
import io.paceline.testing.Repository;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Exchanges an application's messages with a member of the {@link OlderRelease}. */
@Extended
@Tag("upgrade")
final class OlderMessagesIT {
  /** Runs with the older jar, returns each message, and prints each confirmation. */
  static final class Echo {
    public static void main(String[] args) throws IOException {
      try (GossipNode node = GossipNode.builder("older").bind("127.0.0.1:0").start()) {
        node.onMessage(
            (sender, payload) ->
                node.send(sender, payload)
                    .whenComplete(
                        (_, failure) ->
                            System.out.println(failure == null ? "confirmed" : failure)));
        node.join(List.of(args[0])).join();
        System.in.read();
      }
    }
  }

  @Test
  void messages_arrive_once_and_in_order_and_are_confirmed_in_both_directions(
      @TempDir Path directory) throws IOException {
    String classPath =
        OlderRelease.jar(directory)
            + File.pathSeparator
            + Repository.ROOT.resolve("sidecar/target/test-classes");
    List<Bytes> echoes = new CopyOnWriteArrayList<>();
    try (GossipNode node = GossipNode.builder("newer").bind("127.0.0.1:0").start()) {
      node.onMessage((_, payload) -> echoes.add(payload));
      String seed = "127.0.0.1:" + node.address().getPort();
      List<String> command = ChildProcess.java("-cp", classPath, Echo.class.getName(), seed);
      ChildProcess older =
          ChildProcess.start(new ProcessBuilder(command), directory.resolve("log"));
      try {
        older.await("the join", () -> node.member("older").isPresent());

        // A single message, a burst that travels in batches, and the smallest and largest payloads.
        List<Bytes> sent = new ArrayList<>();
        for (List<Bytes> round :
            List.of(
                List.of(Bytes.utf8("Zürich")),
                IntStream.range(0, 500).mapToObj(i -> Bytes.utf8("message " + i)).toList(),
                List.of(Bytes.EMPTY, Bytes.copyOf(new byte[1 << 20])))) {
          sent.addAll(round);
          round.stream()
              .map(it -> node.send("older", it))
              .toList()
              .forEach(CompletableFuture::join);
          await().until(() -> echoes.size() >= sent.size());
        }

        assertThat(echoes).isEqualTo(sent);
        older.await(
            "all confirmations",
            () -> older.output().lines().filter("confirmed"::equals).count() == sent.size());
      } finally {
        older.kill();
      }
    }
  }
}
