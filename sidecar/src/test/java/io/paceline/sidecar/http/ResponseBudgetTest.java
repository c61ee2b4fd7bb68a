package io.paceline.sidecar.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpResponse;
import io.paceline.catalog.Bytes;
import io.paceline.common.internal.memory.HeapBudget;
import io.paceline.common.internal.memory.HeapShare;
import io.paceline.gossip.internal.transport.Faults;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.http.internal.routing.HttpStream;
import io.paceline.testing.Promise;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ResponseBudgetTest {
  /** The response budget per client address. */
  private static final int ROOM = 1 << 20;

  private static final String DROPPED = "response dropped: too little memory";

  private final Faults faults = new Faults(HttpServer.class);
  private long nowNanos;
  private final ResponseBudget budget =
      new ResponseBudget(
          new HeapBudget().open(HeapShare.HTTP_RESPONSES, 2 * ROOM), () -> nowNanos, faults);

  /** A connection whose writes stay pending until the test makes the client read them. */
  private final class Client extends EmbeddedChannel {
    private String host = "127.0.0.1";
    private int wanted;

    Client() {
      super(new ChannelInboundHandlerAdapter());
    }

    @Override
    protected SocketAddress remoteAddress0() {
      return new InetSocketAddress(host, 1);
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer unsent) {
      for (; wanted > 0 && unsent.current() != null; wanted--) {
        outboundMessages().add(unsent.current());
        unsent.remove();
      }
    }

    ChannelHandlerContext context() {
      return pipeline().firstContext();
    }

    Client gets(Bytes body) {
      HttpReplyWriter.write(context(), budget, HttpReply.json(body), true);
      return this;
    }

    Client gets(int bytes) {
      return gets(Bytes.wrap(new byte[bytes]));
    }

    Client follows() {
      HttpStream stream = new HttpStream(closed -> {});
      stream.offer(Bytes.wrap(new byte[HttpStream.MAX_BYTES]));
      StreamWriter.start(context(), budget, HttpReply.streaming("text/plain", stream), stream);
      return this;
    }

    void reads(int messages) {
      wanted = messages;
      flush();
      runPendingTasks();
    }

    int status() {
      reads(1);
      return this.<HttpResponse>readOutbound().status().code();
    }
  }

  @Test
  @Promise("L8")
  void response_beyond_the_budget_is_503_and_other_addresses_are_served() {
    assertThat(Stream.generate(() -> new Client().gets(ROOM / 3).status()).limit(4))
        .containsExactly(200, 200, 200, 503);
    assertThat(faults.counts()).containsExactly(entry(DROPPED, 1L));

    Client other = new Client();
    other.host = "127.0.0.2";
    assertThat(other.gets(ROOM / 3).status()).isEqualTo(200);
  }

  @Test
  @Promise("L8")
  void one_response_at_a_time_may_exceed_the_budget() {
    Client first = new Client().gets(3 * ROOM);
    assertThat(first.status()).isEqualTo(200);
    assertThat(new Client().gets(3 * ROOM).status()).isEqualTo(503);

    first.reads(Integer.MAX_VALUE);
    Client second = new Client().gets(3 * ROOM);
    assertThat(second.status()).as("after the first was read").isEqualTo(200);
    second.close();
    assertThat(new Client().gets(3 * ROOM).status()).as("after a disconnect").isEqualTo(200);
  }

  @Test
  @Promise("L8")
  void body_that_many_clients_get_is_charged_once() {
    Bytes body = Bytes.wrap(new byte[ROOM / 2]);
    assertThat(Stream.generate(() -> new Client().gets(body).status()).limit(10)).containsOnly(200);
  }

  @Test
  @Promise("L8")
  void client_that_has_stopped_reading_makes_room_and_one_that_reads_does_not() {
    Client reading = new Client().gets(ROOM / 2);
    Client stopped = new Client().gets(3 * ROOM);
    nowNanos += HttpLimits.STALL.toNanos();
    reading.reads(2);
    assertThat(stopped.isOpen()).as("while no other client needs the room").isTrue();

    assertThat(new Client().gets(3 * ROOM).status()).isEqualTo(200);
    assertThat(stopped.isOpen()).isFalse();
    assertThat(reading.isOpen()).isTrue();
    assertThat(faults.counts())
        .containsExactly(entry("connection closed: its response is not read", 1L));
  }

  @Test
  @Promise("L8")
  void small_responses_that_are_not_read_are_charged() {
    int fit = ROOM / HttpReplyWriter.PART_BYTES + 1;
    for (int i = 0; i < fit; i++) {
      assertThat(new Client().gets(HttpReplyWriter.PART_BYTES).isOpen()).isTrue();
    }
    assertThat(new Client().gets(HttpReplyWriter.PART_BYTES).isOpen()).isFalse();

    Client reading = new Client();
    reading.reads(1);
    assertThat(reading.gets(HttpReplyWriter.PART_BYTES).status()).isEqualTo(200);
  }

  @Test
  @Promise("L8")
  void stream_is_charged_while_its_socket_is_full() {
    List<Client> clients = Stream.generate(() -> new Client().follows()).limit(10).toList();
    assertThat(clients.get(0).isOpen()).isTrue();
    assertThat(clients.get(9).isOpen()).isFalse();
    assertThat(faults.counts()).containsOnlyKeys(DROPPED);
  }
}
