package io.paceline.faults.testbed;

import com.sun.net.httpserver.HttpServer;
import io.paceline.faults.history.Fact.Changed;
import io.paceline.faults.history.Instance;
import io.paceline.faults.history.Notice;
import io.paceline.faults.history.Recorder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Simulates the applications on one machine, which register, pass or fail their health checks, and
 * get replaced. Records the actual state of each instance. Each request is retried until it
 * succeeds. Thread-safe.
 */
public final class Applications {
  /** How an instance is checked. */
  enum Check {
    NONE,
    HTTP,
    TTL,
    /** Many HTTP checks whose target never responds. */
    HANGING
  }

  /** A way to take an instance out of rotation temporarily without deregistering it. */
  public enum Withdrawal {
    FAILING_CHECK,
    DRAIN,
    /** The instance is registered again without the tag that its clients require. */
    OTHER_TAG
  }

  /**
   * A service that has one instance on this machine.
   *
   * @param churns whether {@link #churn} replaces its instance
   */
  record Service(String name, Registrar registrar, Check check, boolean churns) {}

  /**
   * The delay before a crashed instance is deregistered. Until then, only its failing health check
   * keeps it out of query results.
   */
  private static final long CLEANUP_MILLIS = 45_000;

  private static final long HEARTBEAT_MILLIS = 2_000;
  private static final int PORTS_OF_MACHINE = 5_000;
  private static final int HANGING_INSTANCES = 8;
  private static final int HANGING_CHECKS_EACH = 20;

  private final Machine machine;
  private final String owner;
  private final Recorder recorder;
  private final HttpServer healthEndpoint;
  private final ServerSocket neverAccepts;
  private final Set<String> healthyPaths = ConcurrentHashMap.newKeySet();

  private final List<Running> instances = new ArrayList<>(); // guarded by this
  private int started; // guarded by this

  /**
   * @param owner see {@link Instance}
   */
  Applications(Machine machine, String owner, Recorder recorder) throws IOException {
    this.machine = machine;
    this.owner = owner;
    this.recorder = recorder;
    InetAddress loopback = InetAddress.getLoopbackAddress();
    neverAccepts = machine.inside(() -> new ServerSocket(0, 1, loopback));
    healthEndpoint = machine.inside(() -> HttpServer.create(new InetSocketAddress(loopback, 0), 0));
    healthEndpoint.createContext(
        "/",
        exchange -> {
          try (exchange) {
            boolean healthy = healthyPaths.contains(exchange.getRequestURI().getPath());
            exchange.sendResponseHeaders(healthy ? 200 : 503, -1);
          }
        });
    healthEndpoint.start();
  }

  synchronized void start(Service service) {
    instances.add(new Running(service, newDeployment(service), null));
  }

  private Deployment newDeployment(Service service) {
    int port = machine.number() * PORTS_OF_MACHINE + ++started;
    List<String> urls =
        switch (service.check()) {
          case NONE, TTL -> List.of();
          case HTTP -> List.of(url(healthEndpoint.getAddress().getPort(), port));
          case HANGING ->
              Collections.nCopies(HANGING_CHECKS_EACH, url(neverAccepts.getLocalPort(), port));
        };
    return new Deployment(service.name(), port, urls, service.check() == Check.TTL);
  }

  private static String url(int serverPort, int instancePort) {
    return "http://127.0.0.1:" + serverPort + "/" + instancePort;
  }

  /**
   * Sends the requests that are due. After a failure, the remaining requests wait for the next
   * call.
   */
  synchronized void reconcile() {
    try {
      for (Running instance : List.copyOf(instances)) {
        instance.reconcile();
      }
    } catch (IOException expectedDuringFaults) {
      // Safe to ignore, because any instance affected by the request is already recorded as
      // uncertain.
    }
    instances.forEach(Running::noticeLapse);
  }

  /** Replaces one instance. If it has a check, it may crash instead of deregistering. */
  synchronized void churn(RandomGenerator random) {
    int choice = random.nextInt(Integer.MAX_VALUE);
    boolean crashes = random.nextBoolean();
    List<Running> candidates = churning();
    if (!candidates.isEmpty()) {
      replace(candidates.get(choice % candidates.size()), crashes);
    }
  }

  /**
   * Replaces all instances that are eligible for churn. Instances with a health check crash instead
   * of deregistering.
   */
  public synchronized void crash() {
    churning().forEach(one -> replace(one, true));
  }

  /**
   * Returns the instances that are eligible for churn, excluding any that a fault has withdrawn.
   */
  private List<Running> churning() {
    return alive().stream().filter(one -> one.service.churns() && !one.isWithdrawn()).toList();
  }

  /**
   * Takes an instance out of rotation while the step runs. Picks the instance that clients query by
   * tag.
   */
  public void withdrawn(Withdrawal how, Machine.Step meanwhile) throws IOException {
    Running instance;
    synchronized (this) {
      instance = tagged();
      instance.want(how);
    }
    meanwhile.run();
    synchronized (this) {
      instance.want(null);
    }
  }

  /** Re-registers an instance with the same ID and a different port. */
  public synchronized void changePort() {
    Running old = tagged();
    instances.remove(old);
    old.become(Changed.State.UNCERTAIN, Notice.AT_ONCE, "it changes its port");
    Deployment moved = newDeployment(old.service).withId(old.deployment.id());
    instances.add(new Running(old.service, moved, old));
  }

  private Running tagged() {
    return alive().stream()
        .filter(one -> Lookup.tagOf(one.service.name()).isPresent())
        .findFirst()
        .orElseThrow();
  }

  /** Deregisters every instance and starts a replacement for each. */
  public synchronized void redeploy() {
    alive().forEach(one -> replace(one, false));
  }

  private void replace(Running instance, boolean crashes) {
    if (crashes && instance.service.check() != Check.NONE) {
      instance.crash();
    } else {
      instance.retire();
    }
    start(instance.service);
  }

  synchronized void startHangingChecks(Registrar registrar) {
    for (int i = 0; i < HANGING_INSTANCES; i++) {
      start(new Service("hanging", registrar, Check.HANGING, false));
    }
  }

  synchronized void endHangingChecks() {
    alive().stream().filter(one -> one.service.check() == Check.HANGING).forEach(Running::retire);
  }

  private List<Running> alive() {
    return instances.stream().filter(one -> one.isAlive).toList();
  }

  void close() throws IOException {
    healthEndpoint.stop(0);
    neverAccepts.close();
  }

  /** One instance, from before its registration until it is deregistered. */
  private final class Running {
    final Service service;
    final Deployment deployment;

    boolean isAlive = true;
    private boolean isRegistered;
    private Changed.State recorded = Changed.State.UNCERTAIN;
    // When the last successful heartbeat was sent.
    private long heartbeatMillis;
    private long deregisterAtMillis;

    /** The earlier instance with the same ID, whose registration this instance replaces. */
    private final @Nullable Running predecessor;

    private @Nullable Withdrawal wanted;
    private @Nullable Withdrawal applied;

    Running(Service service, Deployment deployment, @Nullable Running predecessor) {
      this.predecessor = predecessor;
      this.service = service;
      this.deployment = deployment;
      healthyPaths.add("/" + deployment.port());
      add(recorder.nowMillis(), recorded, Notice.AT_ONCE, "it starts");
    }

    void reconcile() throws IOException {
      long nowMillis = recorder.nowMillis();
      if (!isAlive) {
        if (nowMillis >= deregisterAtMillis) {
          service.registrar().deregister(deployment);
          become(Changed.State.DEAD, service.registrar().notice(), "it was deregistered");
          endPredecessor();
          healthyPaths.remove("/" + deployment.port());
          instances.remove(this);
        }
        return;
      }
      if (!isRegistered) {
        service.registrar().register(deployment);
        isRegistered = true;
        endPredecessor();
      }
      if (wanted != null) {
        withdraw(wanted);
      } else if (!deployment.hasTtl()) {
        become(Changed.State.HEALTHY, Notice.AT_ONCE, "it is registered");
      } else if (nowMillis - heartbeatMillis >= HEARTBEAT_MILLIS) {
        service.registrar().heartbeat(deployment);
        noticeLapse();
        heartbeatMillis = nowMillis;
        become(Changed.State.HEALTHY, Notice.AT_ONCE, "its heartbeat was accepted");
      }
    }

    private void endPredecessor() {
      if (predecessor != null) {
        predecessor.become(Changed.State.DEAD, Notice.AT_ONCE, "its ID has another port");
        predecessor.endPredecessor();
      }
    }

    boolean isWithdrawn() {
      return wanted != null;
    }

    /** Sets how the instance should be withdrawn. Passing null puts it back into rotation. */
    void want(@Nullable Withdrawal how) {
      become(Changed.State.UNCERTAIN, Notice.AT_ONCE, how == null ? "it returns" : "it withdraws");
      if (how == null && wanted != Withdrawal.FAILING_CHECK) {
        isRegistered = false;
      }
      healthyPaths.add("/" + deployment.port());
      wanted = how;
      applied = null;
    }

    private void withdraw(Withdrawal how) throws IOException {
      if (applied == how) {
        return;
      }
      switch (how) {
        case FAILING_CHECK -> {
          become(Changed.State.DEAD, deployment.notice(), "its check began to fail");
          healthyPaths.remove("/" + deployment.port());
        }
        case DRAIN -> {
          service.registrar().drain(deployment);
          become(Changed.State.DRAINING, Notice.AT_ONCE, "it began to drain");
        }
        case OTHER_TAG -> {
          service.registrar().register(deployment.withTags(List.of("standby")));
          become(Changed.State.DEAD, Notice.AT_ONCE, "it lost its tag");
        }
      }
      applied = how;
    }

    /** If heartbeats have failed for a whole TTL, records that the check may have expired. */
    void noticeLapse() {
      long expiryMillis = heartbeatMillis + Deployment.TTL.toMillis();
      if (deployment.hasTtl()
          && recorded == Changed.State.HEALTHY
          && recorder.nowMillis() >= expiryMillis) {
        recorded = Changed.State.UNCERTAIN;
        add(expiryMillis, recorded, Notice.AT_ONCE, "no heartbeat was accepted within its TTL");
      }
    }

    void retire() {
      noticeLapse();
      isAlive = false;
      become(Changed.State.UNCERTAIN, Notice.AT_ONCE, "it deregisters");
    }

    void crash() {
      noticeLapse();
      isAlive = false;
      deregisterAtMillis = recorder.nowMillis() + CLEANUP_MILLIS;
      become(Changed.State.DEAD, deployment.notice(), "it crashed");
      healthyPaths.remove("/" + deployment.port());
    }

    void become(Changed.State state, Notice notice, String cause) {
      if (recorded != state) {
        recorded = state;
        add(recorder.nowMillis(), state, notice, cause);
      }
    }

    private void add(long atMillis, Changed.State state, Notice notice, String cause) {
      Instance instance = new Instance(service.name(), deployment.port(), machine.name(), owner);
      // Instances with hanging checks aren't recorded because no client queries them.
      if (service.check() != Check.HANGING) {
        recorder.add(new Changed(atMillis, instance, state, notice, cause));
      }
    }
  }
}
