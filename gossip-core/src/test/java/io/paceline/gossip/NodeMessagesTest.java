package io.paceline.gossip;

import static io.paceline.gossip.LoopbackNodes.TIMEOUT;
import static io.paceline.gossip.LoopbackNodes.awaitStatus;
import static io.paceline.gossip.LoopbackNodes.config;
import static io.paceline.gossip.LoopbackNodes.probing;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.cluster.UserEvent;
import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.message.Message.UserMessage;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.gossip.internal.transport.PeerRouting;
import io.paceline.gossip.internal.wire.StreamCodec;
import io.paceline.gossip.internal.wire.StreamDecoder;
import io.paceline.gossip.internal.wire.WireOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests what the futures of messages and user events promise, with real nodes on loopback. */
@Timeout(120)
final class NodeMessagesTest {
  private static final Bytes HELLO = Bytes.utf8("hello");

  private final LoopbackNodes nodes = new LoopbackNodes();

  @AfterEach
  void abort() {
    nodes.abort();
  }

  private GossipNode peerOf(GossipNode node) throws IOException {
    GossipNode peer = nodes.start(config("b"), node);
    awaitStatus(node, peer, MemberStatus.ALIVE);
    return peer;
  }

  private static BlockingQueue<String> messagesAt(GossipNode node) {
    BlockingQueue<String> received = new LinkedBlockingQueue<>();
    node.onMessage((sender, payload) -> received.add(sender + ": " + payload.utf8()));
    return received;
  }

  private static void assertFails(CompletableFuture<Void> sent, String cause) {
    assertThatThrownBy(sent::join)
        .cause()
        .isInstanceOf(IOException.class)
        .hasMessageContaining(cause);
  }

  /** The burst is larger than the number of streams that a member accepts at once. */
  @Test
  void a_burst_of_messages_reaches_only_its_recipient_and_in_order() throws Exception {
    GossipNode a = nodes.start(config("a"));
    BlockingQueue<String> atA = messagesAt(a);
    BlockingQueue<String> atB = messagesAt(peerOf(a));

    IntStream.range(0, 300)
        .mapToObj(i -> a.send("b", Bytes.utf8("" + i)))
        .toList()
        .forEach(CompletableFuture::join);
    a.send("a", HELLO).join();

    for (int i = 0; i < 300; i++) {
      assertThat(atB.take()).isEqualTo("a: " + i);
    }
    assertThat(atA.take()).isEqualTo("a: hello");
  }

  /** A proxy or a kernel still has the second message after its sender has given up. */
  @Test
  void a_message_that_a_partition_delayed_does_not_arrive_after_a_later_one() throws Exception {
    DefaultGossipNode a = nodes.start(config("a"));
    GossipNode b = peerOf(a);
    BlockingQueue<String> atB = messagesAt(b);
    a.send("b", Bytes.utf8("1")).join();

    byte[] delayed = sendIntoPartition(a, "2");
    a.send("b", Bytes.utf8("3")).join();
    try (Socket late = new Socket(b.address().getAddress(), b.address().getPort())) {
      late.getOutputStream().write(delayed);
      assertThat(late.getInputStream().read()).as("the response").isNotNegative();
    }
    a.send("b", Bytes.utf8("4")).join();

    assertThat(List.of(atB.take(), atB.take(), atB.take())).containsExactly("a: 1", "a: 3", "a: 4");
  }

  /** Sends a message to b that fails, and returns the bytes that did not arrive. */
  private static byte[] sendIntoPartition(DefaultGossipNode sender, String text) throws Exception {
    StreamCodec codec = new StreamCodec(WireOptions.plain());
    try (ServerSocket partition = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
      sender
          .driver()
          .route(
              new PeerRouting() {
                @Override
                public PeerAddress streamAddress(PeerAddress peer) {
                  return PeerAddress.of((InetSocketAddress) partition.getLocalSocketAddress());
                }
              });
      CompletableFuture<Void> sent = sender.send("b", Bytes.utf8(text));
      Message message = null;
      // Skip the streams of the membership protocol and the catalog.
      while (!(message instanceof UserMessage user && user.reusable())) {
        try (Socket stream = partition.accept()) {
          StreamDecoder decoder = codec.decoder(true);
          int next;
          do {
            next = stream.getInputStream().read();
            message = next < 0 ? null : decoder.feed(new byte[] {(byte) next});
          } while (message == null && next >= 0);
        }
      }
      assertFails(sent, "could not send a message to b");
      sender.driver().route(PeerRouting.DIRECT);
      return codec.encode(message, true);
    }
  }

  @Test
  void messages_of_a_joining_member_wait_until_it_knows_the_cluster() throws Exception {
    GossipNode a = nodes.start(config("a"));
    BlockingQueue<String> atA = messagesAt(a);
    CompletableFuture<List<String>> seeds = new CompletableFuture<>();
    GossipNode b = nodes.start(config("b").seedProviders(List.of(self -> seeds.get())));

    CompletableFuture<Void> first = b.send("a", HELLO);
    CompletableFuture<Void> lost = b.send("absent", HELLO);
    seeds.complete(List.of(LoopbackNodes.seedOf(a)));
    b.send("a", Bytes.utf8("again")).join();
    first.join();

    assertThat(List.of(atA.take(), atA.take())).containsExactly("b: hello", "b: again");
    assertFails(lost, "absent: the cluster has no such member");
  }

  @Test
  void a_message_that_no_listener_will_get_fails() throws Exception {
    GossipNode a = nodes.start(config("a"));
    GossipNode b = peerOf(a);

    assertFails(a.send("absent", HELLO), "absent: the cluster has no such member");
    assertFails(a.send("b", HELLO), "no message listener");
    messagesAt(b);
    a.send("b", HELLO).join();
    b.abort();
    assertFails(a.send("b", HELLO), "could not send a message to b");
  }

  @Test
  void a_blocked_listener_makes_messages_fail_and_loses_none_that_succeeded() throws Exception {
    GossipNode a = nodes.start(config("a"));
    CompletableFuture<Void> gate = new CompletableFuture<>();
    AtomicInteger received = new AtomicInteger();
    peerOf(a)
        .onMessage(
            (sender, payload) -> {
              gate.join();
              received.incrementAndGet();
            });
    Bytes large = Bytes.wrap(new byte[1 << 20]);

    long succeeded =
        IntStream.range(0, 12)
            .filter(i -> a.send("b", large).handle((sent, failure) -> failure == null).join())
            .count();
    gate.complete(null);

    assertThat(succeeded).isBetween(7L, 8L);
    await().atMost(TIMEOUT).until(() -> received.get() == succeeded);
  }

  @Test
  void a_message_is_not_delivered_to_a_member_that_took_over_the_address() throws Exception {
    // Nothing tells a that b has stopped, because a rarely probes and agents have no crash watch.
    GossipNode a =
        nodes.start(config("a").swim(probing(Duration.ofMinutes(10), Duration.ofSeconds(1))));
    GossipNode b = nodes.start(config("b").agent(true), a);
    awaitStatus(a, b, MemberStatus.ALIVE);
    InetSocketAddress address = b.address();
    b.abort();
    BlockingQueue<String> atC = messagesAt(nodes.start(config("c").bind(address)));

    assertFails(a.send("b", HELLO), "its address has changed");
    assertThat(atC).isEmpty();
  }

  @Test
  void a_new_tag_reveals_a_restart_whose_crash_went_unnoticed() throws Exception {
    GossipNode a =
        nodes.start(config("a").swim(probing(Duration.ofMinutes(10), Duration.ofSeconds(1))));
    GossipNode b = nodes.start(config("b").agent(true).tag("run", "1"), a);
    BlockingQueue<String> atA = new LinkedBlockingQueue<>();
    a.onMembership(event -> atA.add(event.kind() + " " + event.member().tags()));
    await().atMost(TIMEOUT).until(() -> atA.contains("JOINED {run=1}"));
    InetSocketAddress address = b.address();

    b.abort();
    nodes.start(config("b").agent(true).tag("run", "2").bind(address), a);

    await().atMost(TIMEOUT).until(() -> atA.contains("UPDATED {run=2}"));
  }

  @Test
  void an_event_arrives_even_if_its_sender_stops_as_soon_as_the_future_succeeds() throws Exception {
    GossipNode a = nodes.start(config("a"));
    BlockingQueue<UserEvent> atB = new LinkedBlockingQueue<>();
    peerOf(a).onEvent(atB::add);

    for (int i = 0; i < 20; i++) {
      a.fireEvent("event-" + i, HELLO).join();
    }
    a.abort();

    await().atMost(TIMEOUT).until(() -> atB.size() == 20);
  }

  @Test
  void closing_sends_a_burst_of_events_first() throws Exception {
    GossipNode a = nodes.start(config("a").leaveTimeout(TIMEOUT));
    BlockingQueue<UserEvent> atB = new LinkedBlockingQueue<>();
    peerOf(a).onEvent(atB::add);

    IntStream.range(0, 300).forEach(i -> a.fireEvent("event-" + i, HELLO));
    a.close();

    await().atMost(TIMEOUT).until(() -> atB.size() == 300);
  }

  @Test
  void leaving_sends_an_event_that_waits_for_the_join() throws Exception {
    GossipNode b = nodes.start(config("b"));
    BlockingQueue<UserEvent> atB = new LinkedBlockingQueue<>();
    b.onEvent(atB::add);
    GossipNode a = nodes.start(config("a").leaveTimeout(TIMEOUT).join(LoopbackNodes.seedOf(b)));

    a.fireEvent("deployed", HELLO);
    a.leave().join();
    a.abort();

    await().atMost(TIMEOUT).until(() -> atB.size() == 1);
  }

  @Test
  void closing_gives_up_on_events_after_the_leave_timeout() throws Exception {
    GossipNode a = nodes.start(config("a").leaveTimeout(Duration.ofMillis(100)));
    peerOf(a);
    Bytes large = Bytes.wrap(new byte[400]);
    List<CompletableFuture<Void>> fired =
        IntStream.range(0, 4_000).mapToObj(i -> a.fireEvent("deployed", large)).toList();

    a.close();

    assertThat(fired.get(3_999))
        .failsWithin(TIMEOUT)
        .withThrowableThat()
        .withMessageContaining("the node is closed");
  }

  @Test
  void events_fail_if_the_queue_is_full_or_the_node_closes_first() throws Exception {
    GossipNode a = nodes.start(config("a"));
    peerOf(a);
    Bytes large = Bytes.wrap(new byte[400]);

    List<CompletableFuture<Void>> fired =
        IntStream.range(0, 6_000).mapToObj(i -> a.fireEvent("evict", large)).toList();

    a.metrics().join(); // a round trip to the engine, which has then handled all the calls
    a.abort();

    fired.get(0).join();
    assertThat(
            fired.stream()
                .map(event -> event.handle((sent, failure) -> String.valueOf(failure)).join())
                .distinct())
        .containsExactlyInAnyOrder(
            "null",
            "java.lang.IllegalStateException: the node is closed",
            "java.lang.IllegalStateException: 4096 events are already waiting to be sent");
  }
}
