package io.paceline.gossip;

import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.registry.ServiceRegistry;
import io.paceline.gossip.cluster.Encryption;
import io.paceline.gossip.cluster.GossipProfile;
import io.paceline.gossip.cluster.KeyringReport;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MembershipEvent;
import io.paceline.gossip.cluster.MembershipListener;
import io.paceline.gossip.cluster.Metric;
import io.paceline.gossip.cluster.Query;
import io.paceline.gossip.cluster.QueryProgress;
import io.paceline.gossip.cluster.QueryProgress.Finished;
import io.paceline.gossip.cluster.QueryRequest;
import io.paceline.gossip.cluster.SeedProvider;
import io.paceline.gossip.embedded.DefaultGossipNode;
import io.paceline.gossip.embedded.GossipConfig;
import io.paceline.gossip.host.LocalAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A member of a gossip cluster that runs in this process. It discovers peers, detects their
 * failures, and shares the service catalog with other Paceline nodes. It is a full member of a Serf
 * cluster. It is thread-safe, and several nodes may run in one JVM. Do not implement this
 * interface: later releases may add methods.
 *
 * <p>Callbacks on the returned futures run on a shared daemon thread unless you specify an
 * executor. Methods throw immediately if an argument is invalid. A future fails if the state of the
 * node prevents the operation, or if the Lamport time (up to 8 more bytes) pushes a message over
 * its size limit.
 */
public interface GossipNode extends AutoCloseable {
  /**
   * Returns a builder with the defaults: a single-node cluster on loopback.
   *
   * @param node the member's name, which must be unique in the cluster
   */
  static Builder builder(String node) {
    return new Builder(node);
  }

  /** Returns the local member's name. */
  String name();

  /**
   * Returns the address that is advertised to peers, with the port that was actually bound. The
   * address changes if the node is bound to a wildcard address and the host's address changes.
   */
  InetSocketAddress address();

  /**
   * Joins a cluster through the given seeds, each written as {@code HOST} or {@code HOST:PORT}. The
   * future returns the number of seeds reached, which is 0 if they resolve only to this node's
   * address. It fails with an {@link IOException} if none could be reached. In either case, the
   * seeds are resolved again in the background: every 15 seconds, less often in a large cluster,
   * and every few seconds while none is reached.
   *
   * <p>If this node was a single-node cluster, its catalog is unknown until the joined cluster's
   * catalog has arrived, or the attempt has failed. Wait for this future, then for {@code
   * catalog().ready()}.
   *
   * @throws IllegalArgumentException if a seed is malformed
   */
  CompletableFuture<Integer> join(List<String> seeds);

  /**
   * Returns the address of the process that won a name conflict, if the node has closed itself for
   * that reason; see {@link MembershipListener#onNameLost}.
   */
  Optional<InetSocketAddress> nameConflictWinner();

  /** Returns all members in any status, ordered by name. */
  List<Member> members();

  /** Returns the local member. */
  Member localMember();

  /** Returns the member with the given name, if it is known. */
  Optional<Member> member(String name);

  /**
   * Returns the service catalog that the Paceline members of the cluster share. It omits the
   * services of members that have failed or left. Once the node is closed, the catalog rejects
   * lookups.
   */
  ServiceCatalog catalog();

  /** Returns the registry of the services that this node owns. */
  ServiceRegistry registry();

  /**
   * Adds a listener. It first receives {@link MembershipEvent.Joined} for every alive or leaving
   * member, then every change. It runs on a shared daemon thread and may block.
   */
  Subscription listen(MembershipListener listener);

  /** Like {@link #listen(MembershipListener)}, but on the given executor. */
  Subscription listen(MembershipListener listener, Executor executor);

  /**
   * Replaces the local member's tags; peers see them after the next gossip round.
   *
   * @throws IllegalArgumentException if the tags exceed 512 bytes when encoded, or conflict with
   *     the tags required by Consul's pool
   */
  CompletableFuture<Void> setTags(Map<String, String> tags);

  /**
   * Sends a user event to all members.
   *
   * @param coalesce whether receivers may keep only the latest of several events with this name
   * @throws IllegalArgumentException if the encoded event exceeds 512 bytes
   */
  CompletableFuture<Void> fireEvent(String name, byte[] payload, boolean coalesce);

  /**
   * Sends a query to the members, including this node. The future completes with the responses
   * after the request's timeout. It fails if 256 queries are already running.
   *
   * @throws IllegalArgumentException if the encoded query exceeds 1,024 bytes or has a reserved
   *     name
   */
  CompletableFuture<Finished> query(QueryRequest request);

  /**
   * Like {@link #query(QueryRequest)}, but also reports each ack, each response and the end of the
   * query to a listener. The listener runs on a shared daemon thread, in order, one call at a time.
   */
  CompletableFuture<Finished> query(QueryRequest request, Consumer<? super QueryProgress> listener);

  /** Like {@link #query(QueryRequest, Consumer)}, but on the given executor. */
  CompletableFuture<Finished> query(
      QueryRequest request, Consumer<? super QueryProgress> listener, Executor executor);

  /**
   * Handles the queries with this name that target this node, until the subscription is closed.
   * Queries without a handler are still acknowledged. While 256 handler calls are pending, further
   * queries are dropped. The handler runs on a shared daemon thread, one query at a time. It may
   * respond later, on another thread, or not at all. Its exceptions are logged.
   *
   * @throws IllegalArgumentException if the name is reserved or already has a handler
   */
  Subscription handleQuery(String name, Consumer<? super Query> handler);

  /** Like {@link #handleQuery(String, Consumer)}, but on an executor, possibly in parallel. */
  Subscription handleQuery(String name, Consumer<? super Query> handler, Executor executor);

  /**
   * Lists the gossip keys of all members.
   *
   * <p>Like the other key operations, it queries every member and waits for all responses, up to
   * the query timeout of a few seconds. The report contains the errors of individual members. The
   * future fails with {@link IllegalStateException} if this node has no keys.
   */
  CompletableFuture<KeyringReport> listKeys();

  /**
   * Adds a key for decryption on all members. To rotate keys, install the new key, use it, then
   * remove the old key. After each step, continue only if the report {@linkplain
   * KeyringReport#isComplete is complete}.
   *
   * @throws IllegalArgumentException if the key does not have 16, 24 or 32 bytes
   */
  CompletableFuture<KeyringReport> installKey(byte[] key);

  /**
   * Makes an installed key the primary key, which encrypts outgoing messages, on all members.
   *
   * @throws IllegalArgumentException if the key does not have 16, 24 or 32 bytes
   */
  CompletableFuture<KeyringReport> useKey(byte[] key);

  /**
   * Removes a key from all members. Members reject the removal of their primary key.
   *
   * @throws IllegalArgumentException if the key does not have 16, 24 or 32 bytes
   */
  CompletableFuture<KeyringReport> removeKey(byte[] key);

  /**
   * Marks a failed member as left, so that peers stop reconnecting to it. An alive member is shown
   * as leaving until it refutes the leave. The future completes when the new status is visible on
   * this node; it fails with {@link IllegalArgumentException} if no member has that name.
   *
   * @param prune whether all members should also remove the member from their lists immediately,
   *     instead of after a day. This can be repeated for a member that the local node has already
   *     removed, in case peers missed the broadcast
   */
  CompletableFuture<Void> forceLeave(String name, boolean prune);

  /**
   * Treats the currently reachable members as the whole cluster. The node stops waiting for seeds,
   * former peers and lost peers that do not respond, so its catalog becomes current and reports
   * their services as absent. It still dials them, and merges with them if they return.
   *
   * <p>Call this method only if those members are gone. A node cannot distinguish that from a
   * network partition, unless their hosts refuse connections. The call has no effect if the node is
   * not waiting for any member.
   */
  CompletableFuture<Void> bootstrap();

  /**
   * Returns the estimated round trip between two members, from their network coordinates (Vivaldi).
   * The estimate is absent until both members have acked a ping from this node; the node's own
   * coordinate is always known. Members that do not run Serf have no coordinates.
   */
  CompletableFuture<Optional<Duration>> rtt(String a, String b);

  /**
   * Returns this node's metrics, described in {@code docs/reference/metrics.md}. For Micrometer,
   * use {@link GossipMeters}.
   */
  CompletableFuture<List<Metric>> metrics();

  /**
   * Leaves the cluster gracefully. The node {@linkplain ServiceRegistry#drainAll drains} the local
   * services, and peers then show this member as left, not failed. The future completes when the
   * leave has been broadcast (best effort). The node keeps responding and must still be closed.
   */
  CompletableFuture<Void> leave();

  /**
   * Drains and leaves as {@link #leave} does, then calls {@link #abort}. If the node has peers,
   * this method blocks for a few seconds, at most 5 seconds for each of the two steps. An interrupt
   * during the call ends the wait. This method is idempotent, and listeners may call it.
   *
   * <p>After a leave, a restarted node rejoins only if it has seeds. If it finds no peer through
   * the seeds, it tries its stored peers.
   */
  @Override
  void close();

  /**
   * Stops immediately (Serf: {@code Shutdown}). Unless {@link #leave} was called first, peers treat
   * this as a crash, and declare the node dead if it does not restart in time. Idempotent. The
   * node's threads have terminated when this method returns.
   */
  void abort();

  /**
   * Configures and starts a node. Most nodes need only a bind address, seeds and a key. Not
   * thread-safe.
   *
   * <pre>{@code
   * GossipNode node =
   *     GossipNode.builder("web-1").bind("10.0.0.5:7946").join("10.0.0.1").key(key).start();
   * }</pre>
   */
  final class Builder {
    private final GossipConfig.Builder config;
    private final List<SeedProvider> seedProviders = new ArrayList<>();
    private @Nullable String bind;
    private @Nullable String advertise;

    private Builder(String node) {
      config = GossipConfig.lan(node);
    }

    /**
     * Sets the address to listen on, for UDP and TCP: {@code ADDRESS[:PORT]}, {@code PORT} for
     * 127.0.0.1, or {@code :PORT} for all addresses. A host name, an interface or a CIDR block may
     * be used instead of an address; port 0 selects a free port. Default: port 7946 on loopback.
     */
    public Builder bind(String address) {
      bind = Objects.requireNonNull(address, "address");
      return this;
    }

    /**
     * Sets the address that peers connect to, for example behind a NAT, as {@code ADDRESS[:PORT]}.
     * The port defaults to the bound one. Default: the bound address, or a private address of this
     * host if the node is bound to a wildcard.
     */
    public Builder advertise(String address) {
      advertise = Objects.requireNonNull(address, "address");
      return this;
    }

    /**
     * Sets the members to join through, each as {@code HOST} or {@code HOST:PORT}. Default: none,
     * so the node starts a cluster of its own.
     */
    public Builder join(String... seeds) {
      config.join(seeds);
      return this;
    }

    /**
     * Adds a custom source of seeds, in addition to those from {@link #join} and from earlier
     * calls.
     */
    public Builder seedProvider(SeedProvider provider) {
      seedProviders.add(Objects.requireNonNull(provider, "provider"));
      return this;
    }

    /** Sets the label that keeps clusters on one network apart. Default: none. */
    public Builder cluster(String label) {
      config.cluster(label);
      return this;
    }

    /**
     * Sets the gossip timing profile, which must be the same on all members. Default: {@code LAN}.
     */
    public Builder profile(GossipProfile profile) {
      config.profile(profile);
      return this;
    }

    /** Adds or replaces a tag of this member. All tags together are limited to 512 bytes. */
    public Builder tag(String key, String value) {
      config.tag(key, value);
      return this;
    }

    /**
     * Sets the directory that stores known peers and rotated keys across restarts. It is created if
     * necessary. Default: nothing is stored.
     */
    public Builder dataDir(Path directory) {
      config.dataDir(directory);
      return this;
    }

    /** Sets how long peers that have failed or left are remembered. Default: 24 hours. */
    public Builder reconnectTimeout(Duration timeout) {
      config.reconnectTimeout(timeout);
      return this;
    }

    /**
     * Sets the cluster's AES key: 16, 24 or 32 bytes in Base64, or a JSON array of such keys with
     * the primary first. Default: none, which confines gossip to this host.
     *
     * @throws IllegalArgumentException if the text has neither form. The message does not quote the
     *     text
     */
    public Builder key(String text) {
      config.key(text);
      return this;
    }

    /**
     * Sets how strictly a node with a key encrypts its gossip. Lower it only while enabling
     * encryption on a running cluster. Default: {@code REQUIRE}.
     */
    public Builder encryption(Encryption encryption) {
      config.encryption(encryption);
      return this;
    }

    /** Allows unencrypted gossip on addresses other than loopback. Default: false. */
    public Builder allowUnencrypted(boolean on) {
      config.allowUnencrypted(on);
      return this;
    }

    /** Accepts gossip and members only from these CIDR blocks. Default: all addresses. */
    public Builder allow(String... blocks) {
      config.allow(List.of(blocks));
      return this;
    }

    /**
     * Binds the ports and starts gossiping. The seeds are resolved and joined in the background,
     * for as long as the node runs; {@code catalog().ready()} completes when the cluster's catalog
     * has been loaded.
     *
     * @throws IllegalArgumentException if a setting is invalid or conflicts with another; the
     *     message names the settings
     * @throws IllegalStateException if a required library is missing from the class path
     * @throws java.net.BindException if the port is in use, or this host has no such address
     * @throws IOException if the node cannot listen or its data directory cannot be used
     */
    public GossipNode start() throws IOException {
      if (advertise != null) {
        config.advertise(LocalAddress.parse(advertise, 0));
        LocalAddress.network(advertise).ifPresent(config::network);
      }
      if (bind != null) {
        config.bind(LocalAddress.parse(bind, LocalAddress.loopback(GossipConfig.DEFAULT_PORT)));
        LocalAddress.network(bind).ifPresent(config::network);
      }
      return DefaultGossipNode.start(config.seedProviders(seedProviders).build());
    }
  }
}
