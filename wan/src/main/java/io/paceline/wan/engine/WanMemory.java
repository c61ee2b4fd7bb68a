package io.paceline.wan.engine;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.wire.WireFormatException;
import io.paceline.wan.engine.WanMessage.PoolId;
import io.paceline.wan.engine.WanMessage.PoolInfo;
import io.paceline.wan.engine.WanMessage.Update;
import io.paceline.wan.engine.WanMessage.Withdrawal;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * The state that an engine restores at startup: its own pool ID, plus each remote datacenter's pool
 * description and service directory. Stored as one Base64-encoded message per line. Immutable.
 */
public final class WanMemory {
  private static final int RANDOM_BITS = 20;

  final long poolId;
  final Map<String, PoolInfo> pools;
  final Map<String, Copy> directories;

  WanMemory(long poolId, Map<String, PoolInfo> pools, Map<String, Copy> directories) {
    this.poolId = poolId;
    this.pools = pools;
    this.directories = directories;
  }

  /**
   * Restores the state from the lines that were passed to {@link WanOutbox#store}. If there are no
   * lines, the member proposes a new pool ID. An ID begins with a timestamp, so the lowest ID in a
   * pool is the oldest.
   *
   * @param lines the stored lines, which are empty on first startup; lines in an unknown format are
   *     ignored
   */
  public static WanMemory restore(List<String> lines, long epochMillis, RandomGenerator random) {
    long poolId = (epochMillis << RANDOM_BITS) | random.nextInt(1 << RANDOM_BITS);
    Map<String, PoolInfo> pools = new TreeMap<>();
    Map<String, Copy> directories = new TreeMap<>();
    for (String line : lines) {
      try {
        WanMessage message = WanCodec.decode(Bytes.wrap(Base64.getDecoder().decode(line)));
        if (message instanceof PoolId stored) {
          poolId = stored.id();
        } else if (message instanceof Withdrawal known) {
          pools.put(known.datacenter(), known.pool());
        } else if (message instanceof Update part) {
          String datacenter = part.topic().datacenter();
          directories.put(datacenter, with(directories.getOrDefault(datacenter, Copy.EMPTY), part));
        }
      } catch (IllegalArgumentException | WireFormatException e) {
        // Skip the invalid line. Peers will send the same information again.
      }
    }
    return new WanMemory(poolId, pools, directories);
  }

  private static Copy with(Copy directory, Update part) throws WireFormatException {
    Copy next = directory;
    for (Map.Entry<String, Bytes> entry : part.entries().entrySet()) {
      next = next.with(EntryCodec.decodeService(entry.getKey(), entry.getValue()));
    }
    return next;
  }

  boolean hasContentOf(WanMemory other) {
    return poolId == other.poolId && pools.equals(other.pools) && digests().equals(other.digests());
  }

  private List<Map.Entry<String, Long>> digests() {
    return directories.entrySet().stream()
        .map(each -> Map.entry(each.getKey(), each.getValue().digest()))
        .toList();
  }

  List<String> lines() {
    List<String> lines = new ArrayList<>(List.of(format(new PoolId(poolId))));
    pools.forEach(
        (name, pool) -> lines.add(format(new Withdrawal(name, OptionalLong.empty(), pool))));
    directories.forEach(
        (name, directory) -> {
          TopicName topic = TopicName.directory(name, name);
          Transfer transfer =
              new Transfer(topic, 0, null, directory.marked(true, OptionalLong.empty()));
          Update part;
          do {
            part = transfer.nextPart(0);
            lines.add(format(part));
          } while (part.more());
        });
    return lines;
  }

  private static String format(WanMessage message) {
    return Base64.getEncoder().encodeToString(WanCodec.encode(message).toByteArray());
  }
}
