package io.paceline.consul.internal.register;

import io.paceline.consul.internal.client.FailoverClient;
import io.paceline.consul.internal.driver.DriverFuture;
import io.paceline.consul.internal.driver.DriverFuture.Done;
import io.paceline.consul.internal.json.ConsulJson;
import io.paceline.consul.internal.json.TxnOpJson;
import io.paceline.consul.internal.mapping.NodeIdentity;
import io.paceline.consul.internal.message.ConsulRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The key {@code paceline/NODE} in Consul's key/value store. It has no value, and shows a {@link
 * LastWill} whether the node's session has ended. Confined to the driver thread.
 */
public final class WillKey {
  /** A leftover key does no harm, so its deletion must not hold up a shutdown or the reaper. */
  private static final Duration CLEANUP_DEADLINE = Duration.ofSeconds(1);

  private final FailoverClient servers;
  private final String node;

  public WillKey(FailoverClient servers, String node) {
    this.servers = servers;
    this.node = node;
  }

  /** Creates the key if it is missing, and makes the session its holder. */
  DriverFuture<Done> lock(String session) {
    return send(TxnOpJson.lock(toString(), session));
  }

  DriverFuture<Done> delete() {
    return send(TxnOpJson.deleteKey(toString()));
  }

  /** Tries once to delete the key, unless a session holds it. Never fails. */
  public DriverFuture<Done> deleteIfReleased() {
    return servers
        .sendTo(servers.current(), ifReleased().withDeadline(CLEANUP_DEADLINE))
        .handle(_ -> DriverFuture.done(), _ -> DriverFuture.done());
  }

  ConsulRequest read() {
    return ConsulRequest.get(servers.requestDeadline(), "kv", NodeIdentity.PREFIX, node);
  }

  /**
   * Returns a transaction that deletes the key and applies the operations, but only if the key
   * exists and has no holder.
   */
  ConsulRequest ifReleased(TxnOpJson... operations) {
    List<TxnOpJson> all = new ArrayList<>();
    all.add(TxnOpJson.requireReleased(toString()));
    all.add(TxnOpJson.deleteKey(toString()));
    all.addAll(List.of(operations));
    return transaction(all);
  }

  private DriverFuture<Done> send(TxnOpJson operation) {
    return servers.send(transaction(List.of(operation))).map(_ -> Done.DONE);
  }

  private ConsulRequest transaction(List<TxnOpJson> operations) {
    return ConsulRequest.put(servers.requestDeadline(), ConsulJson.write(operations), "txn");
  }

  /** Returns the key's name. */
  @Override
  public String toString() {
    return NodeIdentity.PREFIX + "/" + node;
  }
}
