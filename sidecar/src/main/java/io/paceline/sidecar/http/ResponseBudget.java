package io.paceline.sidecar.http;

import static java.util.Objects.requireNonNull;

import io.netty.channel.Channel;
import io.paceline.catalog.Bytes;
import io.paceline.common.internal.memory.FairBudget;
import io.paceline.common.internal.memory.HeapAccount;
import io.paceline.gossip.internal.transport.Faults;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory used by unsent responses. A body shared by many clients is counted once. One
 * allocation at a time may exceed the budget; otherwise the largest responses could never be sent.
 * Used on the server's event loop only.
 */
final class ResponseBudget {
  /** A connection's unsent body and the time its client last made progress. */
  private record Hold(Bytes body, long sinceNanos) {}

  private static final class Charge {
    final InetAddress client;
    final long bytes;
    int connections;

    Charge(InetAddress client, long bytes) {
      this.client = client;
      this.bytes = bytes;
    }
  }

  private final FairBudget<InetAddress> budget;
  private final LongSupplier nanoTime;
  private final Faults faults;

  // Ordered by last progress, oldest first.
  private final Map<Channel, Hold> holds = new LinkedHashMap<>();

  /**
   * The current charges, keyed by response body. A charge for a channel's buffers is keyed by the
   * channel.
   */
  private final IdentityHashMap<Object, Charge> charges = new IdentityHashMap<>();

  private @Nullable Object beyondBudget;

  ResponseBudget(HeapAccount heap, LongSupplier nanoTime, Faults faults) {
    this.budget = new FairBudget<>(heap);
    this.nanoTime = nanoTime;
    this.faults = faults;
  }

  /**
   * Reserves memory for a connection until {@link #release} is called, unless the connection
   * already has a reservation. Connections whose clients have stopped reading are closed to make
   * room.
   *
   * @return false if the budget is exhausted, which is counted as a fault
   */
  boolean take(Channel channel, Bytes body, long bufferBytes) {
    if (holds.containsKey(channel)) {
      return true;
    }
    if (!(channel.remoteAddress() instanceof InetSocketAddress client)) {
      return false; // already disconnected
    }
    if (charge(body, client.getAddress(), body.size())) {
      if (charge(channel, client.getAddress(), bufferBytes)) {
        holds.put(channel, new Hold(body, nanoTime.getAsLong()));
        return true;
      }
      refund(body);
    }
    faults.count(
        "response dropped: too little memory",
        client,
        "",
        "look for a client that does not read its responses, or raise the heap size");
    return false;
  }

  /** Resets the stall timer after the client has read part of its response. */
  void onProgress(Channel channel) {
    Hold hold = holds.remove(channel);
    if (hold != null) {
      holds.put(channel, new Hold(hold.body(), nanoTime.getAsLong()));
    }
  }

  /** Releases any memory charged to the connection. */
  void release(Channel channel) {
    Hold hold = holds.remove(channel);
    if (hold != null) {
      refund(hold.body());
      refund(channel);
    }
  }

  private boolean charge(Object key, InetAddress client, long bytes) {
    if (!charges.containsKey(key)) {
      if (bytes > budget.room(client)) {
        closeStalled();
      }
      if (budget.take(client, bytes)) {
        charges.put(key, new Charge(client, bytes));
      } else if (beyondBudget == null) {
        beyondBudget = key;
        charges.put(key, new Charge(client, 0));
      } else {
        return false;
      }
    }
    requireNonNull(charges.get(key)).connections++;
    return true;
  }

  // Compare by identity, because two equal bodies each take up memory.
  @SuppressWarnings("ReferenceEquality")
  private void refund(Object key) {
    Charge charge = requireNonNull(charges.get(key));
    if (--charge.connections == 0) {
      charges.remove(key);
      budget.release(charge.client, charge.bytes);
      beyondBudget = beyondBudget == key ? null : beyondBudget;
    }
  }

  private void closeStalled() {
    long now = nanoTime.getAsLong();
    List<Channel> stalled =
        holds.entrySet().stream()
            .takeWhile(each -> now - each.getValue().sinceNanos() >= HttpLimits.STALL.toNanos())
            .map(Map.Entry::getKey)
            .toList();
    for (Channel channel : stalled) {
      faults.count(
          "connection closed: its response is not read",
          channel.remoteAddress(),
          "",
          "check whether that client hangs");
      release(channel);
      channel.close();
    }
  }
}
