package io.paceline.consul.model;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One server of a {@link ConsulModel}, with the faults that a test can inject into it.
 *
 * <p>The server answers a {@code ?stale} read from its own copy of the state, which follows the
 * leader's after a lag, and only while the two are connected. It forwards every other request to
 * the leader. If there is none, it waits 7 s for one, and then responds with 500.
 */
public final class ModelServer {
  /** Consul's {@code rpc_hold_timeout}. */
  private static final Duration LEADER_WAIT = Duration.ofSeconds(7);

  /** How long a follower keeps reporting an unreachable leader, with Consul's default settings. */
  private static final Duration HEARTBEAT_TIMEOUT = Duration.ofSeconds(5);

  /**
   * How long an unresponsive connection between servers stays open: the yamux keepalive interval
   * plus its timeout.
   */
  private static final Duration RPC_KEEPALIVE = Duration.ofSeconds(40);

  private static final Duration WAIT_DEFAULT = Duration.ofMinutes(5);
  private static final Duration WAIT_MAX = Duration.ofMinutes(10);

  private final ConsulModel cluster;
  private final String address;
  private final Set<Exchange> open = new LinkedHashSet<>();
  private final List<Runnable> afterThaw = new ArrayList<>();

  private StateStore state = new StateStore();
  private Duration lag = Duration.ZERO;
  private boolean running = true;
  private boolean frozen;
  private boolean isolated;
  private boolean inContact;
  private boolean hadContact;
  private long contactLostAt;

  /** Invalidates the Raft entries that were in flight when contact was lost. */
  private int contactsLost;

  ModelServer(ConsulModel cluster, String address) {
    this.cluster = cluster;
    this.address = address;
  }

  /** Returns its IP address. */
  public String address() {
    return address;
  }

  /**
   * Receives a request.
   *
   * @param onEnd gets the response, or nothing if the connection is refused or reset
   * @return closes the client's connection; a write that has arrived is still executed
   */
  public Runnable receive(ModelRequest request, Consumer<Optional<ModelResponse>> onEnd) {
    Exchange exchange = new Exchange(request, onEnd);
    open.add(exchange);
    if (running) {
      unlessFrozen(exchange::start);
    } else {
      exchange.end(Optional.empty());
    }
    return exchange::onClientGone;
  }

  /** Returns how many requests it has not answered yet, such as blocking queries. */
  public int openRequests() {
    return open.size();
  }

  // Faults.

  /** Kills the process, which resets all of its connections. Its disk survives. */
  public void kill() {
    running = false;
    frozen = false;
    hadContact = false;
    afterThaw.clear();
    List.copyOf(open).forEach(exchange -> exchange.end(Optional.empty()));
    cluster.onConnectivityChange();
  }

  /** Starts the process again after {@link #kill}. */
  public void start() {
    running = true;
    cluster.onConnectivityChange();
  }

  /** Pauses or resumes the process. On resuming, it executes the requests that have piled up. */
  public void setFrozen(boolean value) {
    frozen = value && running;
    cluster.onConnectivityChange();
    while (!frozen && !afterThaw.isEmpty()) {
      afterThaw.remove(0).run();
    }
  }

  /** Partitions this server from the others, or reconnects it. Clients can still reach it. */
  public void setIsolated(boolean value) {
    isolated = value;
    cluster.onConnectivityChange();
  }

  /** Sets how long it takes to apply an entry as a follower. Its headers do not reveal that. */
  public void setLag(Duration value) {
    lag = value;
  }

  // Replication.

  boolean canVote() {
    return running && !frozen && !isolated;
  }

  /** Reacts to a change of the leader, or of this server's connection to it. */
  void onLeadership(@Nullable ModelServer leader) {
    boolean contact = leader != null && canVote();
    if (inContact && !contact) {
      contactLostAt = cluster.now();
      contactsLost++;
    }
    inContact = contact;
    hadContact |= contact;
    replicate(cluster.committed());
  }

  void replicate(StateStore entry) {
    int lostBefore = contactsLost;
    Runnable apply =
        () -> {
          if (contactsLost == lostBefore && entry.raftIndex() > state.raftIndex()) {
            state = entry;
            cluster.onApplied(this);
          }
        };
    if (inContact && (isLeader() || lag.isZero())) {
      apply.run();
    } else if (inContact) {
      cluster.time().after(lag, apply);
    }
  }

  void eraseDisk() {
    state = new StateStore();
  }

  /** Lets the requests that this server has received react to a change of the cluster. */
  void forEachOpen(Consumer<Exchange> action) {
    for (Exchange exchange : List.copyOf(open)) {
      unlessFrozen(() -> exchange.ifOpen(() -> action.accept(exchange)));
    }
  }

  private boolean isLeader() {
    return cluster.leader().filter(this::equals).isPresent();
  }

  private Duration sinceContact() {
    return inContact ? Duration.ZERO : Duration.ofNanos(cluster.now() - contactLostAt);
  }

  private boolean knowsLeader() {
    return hadContact && sinceContact().compareTo(HEARTBEAT_TIMEOUT) < 0;
  }

  private void unlessFrozen(Runnable action) {
    if (frozen) {
      afterThaw.add(action);
    } else {
      action.run();
    }
  }

  /** One request, from its arrival at this server to its response. */
  final class Exchange {
    private final ModelRequest request;
    private final Consumer<Optional<ModelResponse>> onEnd;

    /** The server that holds the blocking query; null while the request waits for a leader. */
    private @Nullable ModelServer holder;

    /** The last run of the read. It is also the response when the wait ends, with its headers. */
    private @Nullable Reads lastRun;

    private boolean knewLeader;
    private Duration lastContact = Duration.ZERO;
    private long restoresSeen;
    private boolean severed; // disconnected from the server that holds it
    private boolean abandoned; // the client has disconnected

    private Exchange(ModelRequest request, Consumer<Optional<ModelResponse>> onEnd) {
      this.request = request;
      this.onEnd = onEnd;
    }

    private void start() {
      ifOpen(this::dispatch);
      if (open.contains(this) && holder == null) {
        after(LEADER_WAIT, () -> respondUnlessHeld(ModelResponse.of(500, "No cluster leader")));
      }
    }

    private void dispatch() {
      if (request.endpoint().equals("status/leader")) {
        respond(ModelResponse.of(200, knowsLeader() ? cluster.leaderAddress() : "\"\""));
      } else if (request.endpoint().equals("agent/members")) {
        respond(ModelResponse.of(200, cluster.poolMembers));
      } else if (request.endpoint().equals("status/peers")) {
        respond(
            ModelResponse.of(
                200,
                cluster.servers().stream()
                    .map(peer -> '"' + peer.address() + ":8300\"")
                    .toList()
                    .toString()));
      } else if (request.endpoint().equals("catalog/datacenters")) {
        respond(ModelResponse.of(200, "[\"dc1\"]"));
      } else if (request.has("stale") && request.has("consistent")) {
        throw new Refusal(400, "Cannot specify ?stale with ?consistent, conflicting semantics.");
      } else if (request.method().equals("POST")) {
        respond(cluster.authorize(request));
      } else if (request.method().equals("GET") && mayReadLocally()) {
        hold(ModelServer.this);
      } else if (inContact && request.method().equals("GET")) {
        hold(cluster.leader().orElseThrow());
      } else if (inContact) {
        open.remove(this); // the write wakes other requests, which must not dispatch it again
        if (abandoned) {
          cluster.onLateWrite.accept(request);
        }
        onEnd.accept(Optional.of(cluster.withPolicyHeader(cluster.write(request))));
      }
    }

    private boolean mayReadLocally() {
      Optional<Duration> maxStale = request.parameter("max_stale").map(ConsulModel::duration);
      return hadContact
          && (request.has("stale") || maxStale.isPresent())
          && maxStale.filter(limit -> sinceContact().compareTo(limit) > 0).isEmpty();
    }

    private void hold(ModelServer server) {
      holder = server;
      restoresSeen = server.state.restores();
      run(server, read(server));
      if (open.contains(this)) {
        Duration asked = request.parameter("wait").map(ConsulModel::duration).orElse(WAIT_DEFAULT);
        after(
            cluster.withJitter(asked.compareTo(WAIT_MAX) > 0 ? WAIT_MAX : asked),
            this::respondWithLastRun);
      }
    }

    private Reads read(ModelServer server) {
      return new Reads(server.state, request, cluster.policyOf(request.token()));
    }

    private void run(ModelServer server, Reads read) {
      lastRun = read;
      knewLeader = server.knowsLeader();
      lastContact = server.sinceContact();
      if (read.index() > Long.parseLong(request.parameter("index").orElse("0"))) {
        respondWithLastRun();
      }
    }

    /** Restoring a snapshot wakes all blocking queries, which return their previous results. */
    void onApplied(ModelServer server) {
      if (!server.equals(holder) || lastRun == null) {
        return;
      }
      if (server.state.restores() != restoresSeen) {
        respondWithLastRun();
        return;
      }
      if (!lastRun.watchesTheSameAs(new Reads(server.state, request, AclPolicy.ALL))) {
        run(server, read(server));
      }
    }

    /**
     * A forwarded query fails when the connection to the leader does, which takes a while if the
     * leader hangs.
     */
    void onLeadership() {
      if (holder == null) {
        dispatch();
      } else if (!holder.equals(ModelServer.this) && !(inContact && holder.isLeader())) {
        severed = true;
        after(
            holder.running ? RPC_KEEPALIVE : Duration.ZERO,
            () -> respond(ModelResponse.of(500, "rpc error making call: EOF")));
      }
    }

    private void respondWithLastRun() {
      if (lastRun != null && !severed) {
        respond(
            lastRun
                .response()
                .with("X-Consul-KnownLeader", knewLeader)
                .with("X-Consul-LastContact", lastContact.toMillis()));
      }
    }

    private void respondUnlessHeld(ModelResponse response) {
      if (holder == null) {
        respond(response);
      }
    }

    private void after(Duration delay, Runnable action) {
      cluster.time().after(delay, () -> unlessFrozen(() -> ifOpen(action)));
    }

    private void ifOpen(Runnable action) {
      try {
        if (open.contains(this)) {
          action.run();
        }
      } catch (Refusal refusal) {
        respond(refusal.response());
      }
    }

    private void onClientGone() {
      abandoned = true;
      if (request.method().equals("GET")) {
        open.remove(this);
      }
    }

    private void respond(ModelResponse response) {
      end(Optional.of(cluster.withPolicyHeader(response)));
    }

    private void end(Optional<ModelResponse> response) {
      if (open.remove(this)) {
        onEnd.accept(response);
      }
    }
  }
}
