package io.paceline.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paceline.gossip.GossipNode;
import io.paceline.gossip.cluster.MembershipEvent;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;

/** A consistent hash ring follows the member list. When a member dies, only its keys move. */
public final class HashRingExample {
  private static final int POINTS_PER_MEMBER = 100;

  private final NavigableMap<Long, String> ring = new TreeMap<>();
  private final Semaphore changes = new Semaphore(0);

  private HashRingExample() {}

  public static void main(String[] args) throws Exception {
    HashRingExample example = new HashRingExample();
    try (GossipNode a = GossipNode.builder("a").bind("127.0.0.1:0").start();
        GossipNode b = GossipNode.builder("b").bind("127.0.0.1:0").start();
        GossipNode c = GossipNode.builder("c").bind("127.0.0.1:0").start()) {
      a.onMembership(example::update);
      b.join(List.of("127.0.0.1:" + a.address().getPort())).get();
      c.join(List.of("127.0.0.1:" + b.address().getPort())).get();
      example.changes.acquire(3);
      example.print("Three members");

      c.abort(); // like kill -9: c closes its sockets without telling its peers
      example.changes.acquire();
      example.print("After c is killed");
    }
  }

  private synchronized void update(MembershipEvent event) {
    String member = event.member().name();
    switch (event.kind()) {
      case JOINED -> {
        for (int point = 0; point < POINTS_PER_MEMBER; point++) {
          ring.put(hash(member + "#" + point), member);
        }
      }
      case LEFT, FAILED -> ring.values().removeIf(member::equals);
      case UPDATED -> {}
    }
    changes.release();
  }

  private synchronized String owner(String key) {
    Map.Entry<Long, String> next = ring.ceilingEntry(hash(key));
    return (next != null ? next : ring.firstEntry()).getValue();
  }

  private static long hash(String text) {
    return UUID.nameUUIDFromBytes(text.getBytes(UTF_8)).getMostSignificantBits();
  }

  private void print(String title) {
    Stream<String> keys = Stream.of("apple", "cherry", "fig", "lemon", "mango", "pear");
    System.out.println(title + ": " + keys.map(key -> key + "=" + owner(key)).toList());
  }
}
