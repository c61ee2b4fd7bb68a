package io.paceline.benchmarks.membership;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.GossipNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Sends bursts of messages. {@code parts/messages.py} describes the arguments, input and output.
 */
public final class PacelineBurst {
  private static final Random RANDOM = new Random(1);

  private PacelineBurst() {}

  public static void main(String[] args) throws IOException, InterruptedException {
    int port = Integer.parseInt(args[2]);
    try (GossipNode recipient = start("recipient", args[0], args[1], port);
        GossipNode sender = start("sender", args[0], args[1], port + 1)) {
      Semaphore arrived = new Semaphore(0);
      AtomicBoolean replying = new AtomicBoolean();
      recipient.onMessage(
          (from, payload) -> {
            if (replying.get()) {
              recipient.send(from, payload);
            } else {
              arrived.release();
            }
          });
      sender.onMessage((from, payload) -> arrived.release());
      sender.join(List.of(args[1] + ":" + port)).join();
      sender.catalog().ready().toCompletableFuture().join();
      for (Scanner input = new Scanner(System.in, UTF_8); input.hasNext(); ) {
        replying.set(input.next().equals("request"));
        int count = input.nextInt();
        List<CompletableFuture<Void>> confirmations = new ArrayList<>(count);
        long began = System.nanoTime();
        int burst = replying.get() ? 1 : count;
        for (int sent = 1; sent <= count; sent++) {
          confirmations.add(sender.send("recipient", payload()));
          if (sent % burst == 0) {
            arrived.acquire(burst);
          }
        }
        long nanos = System.nanoTime() - began;
        confirmations.forEach(CompletableFuture::join);
        System.out.println("took " + nanos);
      }
    }
  }

  /** The bytes are random, so that a batch gains little from compression. */
  private static Bytes payload() {
    byte[] bytes = new byte[32];
    RANDOM.nextBytes(bytes);
    return Bytes.wrap(bytes);
  }

  private static GossipNode start(String name, String bind, String advertised, int port)
      throws IOException {
    return GossipNode.builder(name)
        .bind(bind + ":" + port)
        .advertise(advertised)
        .allowUnencrypted(true)
        .start();
  }
}
