package io.paceline.dns;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import java.net.InetAddress;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An event loop and its resources.
 *
 * @param recursor resolves names outside the zones
 * @param hosts looks up the host names that services are registered at
 * @param batch what its UDP sockets receive into; null where Netty does that
 */
record AnsweringLoop(
    EventLoop executor,
    QueryAnswerer answerer,
    Recursor recursor,
    HostResolver hosts,
    @Nullable DatagramBatch batch) {
  /**
   * Answers a query after its upstream lookups have completed or failed.
   *
   * @param message the one that the answerer saw last; not released
   * @param reply takes the answer, which it owns
   */
  void forward(
      ByteBuf message,
      InetAddress client,
      boolean overTcp,
      ByteBufAllocator allocator,
      Consumer<ByteBuf> reply) {
    byte[] asked = ByteBufUtil.getBytes(message);
    if (!answerer.missing().isEmpty()) {
      complete(
          asked,
          client,
          overTcp,
          HostRecords.ALIASES_MAX,
          found -> reply.accept(found.toByteBuf(allocator)));
      return;
    }
    recursor.ask(
        answerer.foreignQuestion(),
        overTcp,
        found ->
            reply.accept(
                answerer
                    .answerForeign(
                        Unpooled.wrappedBuffer(asked),
                        client,
                        overTcp,
                        DnsServer.epochMillis(),
                        found)
                    .toByteBuf(allocator)));
  }

  /** One host name may lead to another: each round finds what the one before has named. */
  private void complete(
      byte[] asked, InetAddress client, boolean overTcp, int rounds, Consumer<WireBuffer> reply) {
    hosts.resolve(
        answerer.missing(),
        () -> {
          long now = DnsServer.epochMillis();
          ByteBuf message = Unpooled.wrappedBuffer(asked);
          WireBuffer answer = answerer.answerCompletely(message, client, overTcp, now, rounds > 1);
          if (answer == null) {
            complete(asked, client, overTcp, rounds - 1, reply);
          } else {
            reply.accept(answer);
          }
        });
  }
}
