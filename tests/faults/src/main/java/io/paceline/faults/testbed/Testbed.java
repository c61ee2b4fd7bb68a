package io.paceline.faults.testbed;

import static java.util.Objects.requireNonNull;

import io.paceline.faults.history.Fact.FallsBackToGossip;
import io.paceline.faults.history.Fact.Outage;
import io.paceline.faults.history.Fact.ReadsConsul;
import io.paceline.faults.history.Observer;
import io.paceline.faults.history.Recorder;
import io.paceline.faults.testbed.Applications.Check;
import io.paceline.faults.testbed.Applications.Service;
import io.paceline.faults.testbed.MemberHost.Role;
import io.paceline.testing.IsolatedHost;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * Two independent clusters, each in its own datacenter, that together use all features. They share
 * no service names. See the module's README for a diagram. The Linux namespaces are anonymous, so
 * any number of testbeds can run concurrently. Requires root.
 */
public final class Testbed implements AutoCloseable {
  /** The datacenter with Consul. */
  public static final String PARIS = "paris";

  /** The datacenter with multicast DNS. */
  public static final String BERLIN = "berlin";

  private static final int CONSUL_SERVERS = 3;

  /**
   * A heap size large enough for an agent to accept more services than its peers have memory for.
   */
  private static final int LARGE_HEAP_MIB = 896;

  private static final String EXTERNAL_SERVICE = "legacy";

  private static final Duration RECONCILE_PAUSE = Duration.ofMillis(500);
  private static final Duration CHURN_PAUSE = Duration.ofSeconds(12);

  private final Path jar;
  private final Set<Mode> modes;
  private final Path directory;
  private final Recorder recorder;

  private final IsolatedHost router = new IsolatedHost();
  private final List<Machine> machines = new ArrayList<>();
  private final Map<Machine, Machine.Daemon> daemons = new LinkedHashMap<>();
  private final Map<Machine, Applications> applications = new LinkedHashMap<>();
  private final Background subscribers = new Background();
  private final Map<String, Set<String>> services = new LinkedHashMap<>(); // keyed by datacenter
  private boolean isClosed; // guarded by this

  private final GossipPool paris;
  private final GossipPool berlin;
  private final ConsulCluster consul;
  private final MemberOptions options;
  private final Machine printer;

  /**
   * Creates the hosts without starting any daemons. If the constructor fails, the hosts created so
   * far are cleaned up when this JVM exits.
   *
   * @param jar the agent jar under test, which also provides the libraries for embedded members
   * @param directory an empty directory for logs and secrets
   */
  public Testbed(Path jar, Set<Mode> modes, Path directory, Recorder recorder) throws IOException {
    this.jar = jar;
    this.modes = modes;
    this.directory = directory;
    this.recorder = recorder;
    Lan parisLan = new Lan(router, PARIS, 1, modes.contains(Mode.IPV6));
    Lan berlinLan = new Lan(router, BERLIN, 2, modes.contains(Mode.IPV6));
    paris = new GossipPool(PARIS, directory);
    berlin = new GossipPool(BERLIN, directory);

    consul = addConsul(parisLan);
    options = new MemberOptions(modes, consul, directory);
    for (Role role : Role.values()) {
      if (hasParis()) {
        addMember(paris, parisLan, role);
      }
      addMember(berlin, berlinLan, role);
    }

    printer = machine("printer", berlinLan);
    AvahiDaemon avahi = new AvahiDaemon(printer, directory);
    install(printer, avahi, berlin.member(Role.SEED).machine().name());
    deploy(printer, new Service("ipp", avahi, Check.NONE, false));
  }

  private boolean hasParis() {
    return !modes.contains(Mode.ONE_DATACENTER);
  }

  private ConsulCluster addConsul(Lan lan) throws IOException {
    List<Machine> servers = new ArrayList<>();
    for (int i = 1; i <= CONSUL_SERVERS; i++) {
      servers.add(machine("consul-" + i, lan));
    }
    ConsulCluster cluster = new ConsulCluster(servers, modes, directory, recorder);
    if (hasParis()) {
      servers.forEach(server -> daemons.put(server, cluster.daemon(server)));
      Machine external = cluster.externalHost();
      applications.put(external, new Applications(external, "no member", recorder));
      deploy(external, new Service(EXTERNAL_SERVICE, cluster, Check.NONE, true));
    }
    return cluster;
  }

  private Machine machine(String name, Lan lan) throws IOException {
    Machine machine = new Machine(name, machines.size() + 1, lan, recorder, directory);
    machines.add(machine);
    if (modes.contains(Mode.DELAY) && name.equals(lan.datacenter() + "-2")) {
      lan.delay(name);
    }
    return machine;
  }

  private void install(Machine machine, Machine.Daemon daemon, String owner) throws IOException {
    daemons.put(machine, daemon);
    applications.put(machine, new Applications(machine, owner, recorder));
  }

  private void deploy(Machine machine, Service service) {
    services
        .computeIfAbsent(machine.datacenter(), key -> new LinkedHashSet<>())
        .add(service.name());
    applicationsOf(machine).start(service);
  }

  private void addMember(GossipPool pool, Lan lan, Role role) throws IOException {
    String datacenter = pool.datacenter();
    Machine machine = machine(datacenter + "-" + (role.ordinal() + 1), lan);
    String name = machine.name();
    Machine.Io<List<String>> own = () -> options.ofMember(pool, role, machine);
    int heapMib = pool == berlin && role == Role.AGENT ? LARGE_HEAP_MIB : MemberDaemon.HEAP_MIB;
    MemberDaemon daemon =
        role == Role.EMBEDDED
            ? new EmbeddedDaemon(machine, jar, own)
            : new AgentDaemon(machine, jar, heapMib, own);
    install(machine, daemon, name);
    pool.add(new MemberHost(role, machine, daemon, applicationsOf(machine)));

    if (modes.contains(Mode.FAKE_CLOCKS)) {
      machine.useFakeClock();
    }
    if (pool == paris && !modes.contains(Mode.SOURCE_GOSSIP)) {
      recorder.add(new ReadsConsul(recorder.nowMillis(), name));
    }
    if (pool == paris && modes.contains(Mode.CONSUL_THEN_GOSSIP)) {
      recorder.add(new FallsBackToGossip(recorder.nowMillis(), name));
    }

    Registrar ofDatabase = role == Role.SEED ? ServiceFiles.of(machine, directory) : daemon;
    deploy(machine, new Service("job-" + datacenter, daemon, Check.TTL, true));
    deploy(machine, new Service("api-" + datacenter, daemon, Check.HTTP, true));
    deploy(machine, new Service("db-" + name, ofDatabase, Check.HTTP, false));
    deploy(machine, new Service("web-" + datacenter, daemon, Check.NONE, true));
  }

  /** Starts all daemons and waits until they respond. */
  public void start() throws IOException {
    for (Map.Entry<Machine, Machine.Daemon> entry : daemons.entrySet()) {
      entry.getKey().launch(entry.getValue());
    }
    for (Machine machine : daemons.keySet()) {
      machine.awaitStart();
    }
    if (hasParis()) {
      consul.grantToken();
    }
  }

  /**
   * Starts the threads that register the applications, and the clients that record query results.
   */
  public void startClients(Background threads) {
    applications.forEach(
        (machine, own) -> threads.repeat(machine.name(), RECONCILE_PAUSE, own::reconcile));
    Clients clients = new Clients(recorder, threads, subscribers);
    if (hasParis()) {
      clients.poll(
          new Observer(Outage.CONSUL, PARIS, Observer.Api.CONSUL), consul, servicesOf(PARIS));
    }
    for (MemberHost member : members()) {
      List<String> names = new ArrayList<>(servicesOf(member.machine().datacenter()));
      names.add(Clients.NO_SUCH_SERVICE);
      if (modes.contains(Mode.SOURCE_GOSSIP)) {
        names.remove(EXTERNAL_SERVICE);
      }
      clients.startAt(member, names);
    }
  }

  private List<String> servicesOf(String datacenter) {
    // Members that do not register in Consul cannot see each other's services there (rule A1).
    return datacenter.equals(PARIS) && modes.contains(Mode.CONSUL_READ_ONLY)
        ? List.of(EXTERNAL_SERVICE)
        : List.copyOf(requireNonNull(services.get(datacenter)));
  }

  /** Records the periods in which a member, a Consul server or this JVM is starved of CPU. */
  public void watchForStarvation(Background threads) {
    Starvation starvation = new Starvation(recorder, threads);
    starvation.watch(Outage.ALL_HOSTS, () -> Path.of("/proc/self"));
    for (MemberHost member : members()) {
      starvation.watch(member.machine().name(), member.machine()::procFolder);
    }
    for (Machine server : consul.servers()) {
      starvation.watch(Outage.CONSUL, server::procFolder);
    }
  }

  private List<MemberHost> members() {
    return Stream.concat(paris.members().stream(), berlin.members().stream()).toList();
  }

  /** Starts threads that periodically replace one instance on each machine. */
  public void startChurn(Background threads, SplittableRandom random) {
    for (Applications all : applications.values()) {
      SplittableRandom own = random.split();
      Duration pause = CHURN_PAUSE.plusMillis(own.nextInt(2_000));
      threads.repeat("churn", pause, () -> all.churn(own));
    }
  }

  /** Records each member's heap usage, thread count and file descriptor count. */
  public void recordResources() throws IOException {
    for (MemberHost member : members()) {
      member.recordResources();
    }
  }

  /** Starts threads that periodically record each member's traffic. */
  public void recordTraffic(Background threads) throws IOException {
    for (MemberHost member : members()) {
      member.machine().recordTraffic(threads);
    }
  }

  /** Returns the members of {@link #PARIS} or {@link #BERLIN}. */
  public GossipPool pool(String datacenter) {
    return datacenter.equals(PARIS) ? paris : berlin;
  }

  public ConsulCluster consul() {
    return consul;
  }

  /** Returns the applications that are registered directly in Consul. */
  public Applications externalApplications() {
    return applicationsOf(consul.externalHost());
  }

  public Machine printer() {
    return printer;
  }

  public Applications applicationsOf(Machine machine) {
    return requireNonNull(applications.get(machine));
  }

  /** Kills all processes. Idempotent, and safe to call from a shutdown hook. */
  @Override
  public synchronized void close() {
    if (isClosed) {
      return;
    }
    isClosed = true;
    // Don't wait for the subscribers. Their blocking queries fail once the agents are killed.
    subscribers.cancel();
    machines.forEach(Machine::close);
    router.close();
    try {
      for (Applications all : applications.values()) {
        all.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
