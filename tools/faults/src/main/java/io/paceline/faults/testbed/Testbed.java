package io.paceline.faults.testbed;

import static java.util.Objects.requireNonNull;

import io.paceline.faults.history.Fact.Answered;
import io.paceline.faults.history.Fact.Outage;
import io.paceline.faults.history.Fact.Watching;
import io.paceline.faults.history.Observer;
import io.paceline.faults.history.Recorder;
import io.paceline.faults.history.Reply;
import io.paceline.faults.testbed.Applications.Check;
import io.paceline.faults.testbed.Applications.Service;
import io.paceline.faults.testbed.MemberHost.Role;
import io.paceline.testing.IsolatedHost;
import io.paceline.testing.Secrets;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * Two linked datacenters with all features on; the module's README has a picture. Its namespaces
 * have no names, so any number of testbeds can run at once. Needs root.
 */
public final class Testbed implements AutoCloseable {
  private static final String PARIS = "paris";
  private static final String BERLIN = "berlin";

  private static final int CONSUL_SERVERS = 3;

  private static final Duration QUERY_PAUSE = Duration.ofMillis(150);
  private static final Duration RECONCILE_PAUSE = Duration.ofMillis(500);
  private static final Duration CHURN_PAUSE = Duration.ofSeconds(12);

  private final Path jar;
  private final Path directory;
  private final Recorder recorder;

  private final IsolatedHost router = new IsolatedHost();
  private final List<Machine> machines = new ArrayList<>();
  private final Map<Machine, Machine.Daemon> daemons = new LinkedHashMap<>();
  private final Map<Machine, Applications> applications = new LinkedHashMap<>();
  private final Map<Observer, Lookup> observers = new LinkedHashMap<>();
  private final Set<String> services = new LinkedHashSet<>();
  private boolean isClosed; // guarded by this

  private final Backbone wan;
  private final WanCertificates certificates;
  private final GossipPool paris;
  private final GossipPool berlin;
  private final ConsulCluster consul;
  private final Machine printer;
  private final Twin twin;

  /**
   * Creates the hosts. Nothing runs on them yet, so they end with this JVM if this fails.
   *
   * @param jar the agent under test; embedded members take their libraries from it
   * @param directory an empty one, for logs and secrets
   */
  public Testbed(Path jar, Path directory, Recorder recorder) throws IOException {
    this.jar = jar;
    this.directory = directory;
    this.recorder = recorder;
    Lan parisLan = new Lan(router, PARIS, 1);
    Lan berlinLan = new Lan(router, BERLIN, 2);
    wan = new Backbone(List.of(parisLan, berlinLan), recorder);
    certificates = new WanCertificates(directory.resolve("tls"), List.of(PARIS, BERLIN));
    paris = new GossipPool(PARIS, directory);
    berlin = new GossipPool(BERLIN, directory);

    consul = addConsul(parisLan);
    for (Role role : Role.values()) {
      addMember(paris, parisLan, role);
      addMember(berlin, berlinLan, role);
    }

    printer = machine("printer", berlinLan);
    AvahiDaemon avahi = new AvahiDaemon(printer, directory);
    install(printer, avahi, berlin.member(Role.SEED).machine().name());
    deploy(printer, new Service("ipp", avahi, Check.NONE, false));

    // In the network of Paris, so that it keeps its link while Berlin is cut off.
    Machine copy = machine("twin", parisLan);
    twin =
        new Twin(
            copy, new AgentDaemon(copy, jar, () -> poolOptions(berlin)), List.copyOf(services));
  }

  private ConsulCluster addConsul(Lan lan) throws IOException {
    List<Machine> servers = new ArrayList<>();
    for (int i = 1; i <= CONSUL_SERVERS; i++) {
      servers.add(machine("consul-" + i, lan));
    }
    ConsulCluster cluster = new ConsulCluster(servers, recorder);
    servers.forEach(server -> daemons.put(server, cluster.daemon(server)));
    Machine external = cluster.externalHost();
    applications.put(external, new Applications(external, "no member", recorder));
    deploy(external, new Service("legacy", cluster, Check.NONE, true));
    observers.put(new Observer(Outage.CONSUL, PARIS, Observer.Api.CONSUL), cluster);
    return cluster;
  }

  private Machine machine(String name, Lan lan) throws IOException {
    Machine machine = new Machine(name, machines.size() + 1, lan, recorder, directory);
    machines.add(machine);
    return machine;
  }

  private void install(Machine machine, Machine.Daemon daemon, String owner) throws IOException {
    daemons.put(machine, daemon);
    applications.put(machine, new Applications(machine, owner, recorder));
  }

  private void deploy(Machine machine, Service service) {
    services.add(service.name());
    applicationsOf(machine).start(service);
  }

  private void addMember(GossipPool pool, Lan lan, Role role) throws IOException {
    String datacenter = pool.datacenter();
    Machine machine = machine(datacenter + "-" + (role.ordinal() + 1), lan);
    String name = machine.name();
    List<String> consulServers = pool == paris ? consul.addresses() : List.of();
    MemberDaemon daemon =
        role == Role.EMBEDDED
            ? new EmbeddedDaemon(machine, jar, pool.keyFile(), pool::agentAddresses, consulServers)
            : new AgentDaemon(machine, jar, () -> agentOptions(pool, role, machine));
    install(machine, daemon, name);
    pool.add(new MemberHost(role, machine, daemon, applicationsOf(machine)));

    LocalDns dns = new LocalDns(machine);
    observers.put(new Observer(name, datacenter, Observer.Api.DNS), dns);
    observers.put(new Observer(name, datacenter, daemon.api()), daemon);

    deploy(machine, new Service("job-" + datacenter, daemon, Check.TTL, true));
    deploy(machine, new Service("api-" + datacenter, daemon, Check.HTTP, true));
    deploy(machine, new Service("db-" + name, daemon, Check.HTTP, false));
    deploy(machine, new Service(ConsulCluster.SHARED_SERVICE, daemon, Check.NONE, true));
    if (role == Role.AGENT) {
      deploy(machine, new Service("lease-" + datacenter, dns, Check.NONE, true));
    }
  }

  /** The options that all agents of a datacenter have, and that its twin has copied. */
  private List<String> poolOptions(GossipPool pool) {
    GossipPool other = pool == paris ? berlin : paris;
    List<String> options = new ArrayList<>(certificates.agentOptions(pool.datacenter()));
    options.add("--dc=" + pool.datacenter());
    options.add("--key-file=" + pool.keyFile());
    options.add("--wan-join=" + String.join(",", other.agentAddresses()));
    options.add("--wan-export=*");
    return options;
  }

  private List<String> agentOptions(GossipPool pool, Role role, Machine machine)
      throws IOException {
    List<String> options = poolOptions(pool);
    options.add("--join=" + String.join(",", pool.agentAddresses()));
    if (role == Role.AGENT) {
      options.add("--dns-update-key-file=" + secret(machine, "tsig", LocalDns.KEY_FILE));
    }
    if (pool == paris) {
      options.add("--consul=" + String.join(",", consul.addresses()));
      options.add("--consul-merge=" + ConsulCluster.SHARED_SERVICE);
      var token = secret(machine, "token", ConsulCluster.MEMBER_TOKEN);
      options.add("--consul-token-file=" + token);
      options.add("--consul-default-token-file=" + token);
      options.add("--consul-max-stale=" + ConsulCluster.MAX_STALE_SECONDS + "s");
    } else {
      // One agent browses the type that the other publishes: it must not import those instances.
      options.add("--mdns=" + machine.address());
      options.add(role == Role.SEED ? "--mdns-browse=_ipp._tcp,_web._tcp" : "--mdns-publish=web");
    }
    return options;
  }

  private Path secret(Machine machine, String kind, String content) throws IOException {
    return Secrets.write(directory.resolve(machine.name() + "." + kind), content);
  }

  /** Starts all daemons, and waits until each responds. */
  public void start() throws IOException {
    for (Map.Entry<Machine, Machine.Daemon> entry : daemons.entrySet()) {
      entry.getKey().launch(entry.getValue());
    }
    for (Machine machine : daemons.keySet()) {
      machine.awaitStart();
    }
    consul.grantToken();
  }

  /** Lets the applications register, and every observer query every service in turn. */
  public void startClients(Background threads) {
    applications.forEach(
        (machine, all) -> threads.repeat(machine.name(), RECONCILE_PAUSE, all::reconcile));
    List<String> watched = List.copyOf(services);
    observers.forEach(
        (observer, lookup) -> {
          recorder.add(new Watching(recorder.nowMillis(), observer, watched));
          Iterator<String> next =
              Stream.iterate(0, i -> (i + 1) % watched.size()).map(watched::get).iterator();
          threads.repeat(
              observer.toString(), QUERY_PAUSE, () -> query(observer, lookup, next.next()));
        });
  }

  private void query(Observer observer, Lookup lookup, String service) {
    long startMillis = recorder.nowMillis();
    Reply reply;
    try {
      reply = lookup.find(service);
    } catch (IOException e) {
      reply = Reply.none(e.toString());
    }
    recorder.add(new Answered(startMillis, recorder.nowMillis(), observer, service, reply));
  }

  /** Records the times in which a member gets too little CPU time. */
  public void watchForStarvation(Background threads) {
    for (MemberHost member : members()) {
      Machine machine = member.machine();
      threads.repeat(machine.name(), Duration.ZERO, () -> machine.noticeStarvation(threads));
    }
  }

  private List<MemberHost> members() {
    return Stream.concat(paris.members().stream(), berlin.members().stream()).toList();
  }

  /** Lets each machine replace one of its instances now and then. */
  public void startChurn(Background threads, SplittableRandom random) {
    for (Applications all : applications.values()) {
      SplittableRandom own = random.split();
      Duration pause = CHURN_PAUSE.plusMillis(own.nextInt(2_000));
      threads.repeat("churn", pause, () -> all.churn(own));
    }
  }

  /** Records the heap, threads and descriptors of each member. */
  public void recordResources() throws IOException {
    for (MemberHost member : members()) {
      member.recordResources();
    }
  }

  /** The datacenter with Consul. */
  public GossipPool paris() {
    return paris;
  }

  /** The datacenter with multicast DNS. */
  public GossipPool berlin() {
    return berlin;
  }

  public ConsulCluster consul() {
    return consul;
  }

  /** Those that are registered in Consul directly. */
  public Applications externalApplications() {
    return applicationsOf(consul.externalHost());
  }

  public Backbone wan() {
    return wan;
  }

  /** It has the name of Berlin. */
  public Twin twin() {
    return twin;
  }

  public Machine printer() {
    return printer;
  }

  public Applications applicationsOf(Machine machine) {
    return requireNonNull(applications.get(machine));
  }

  public WanCertificates certificates() {
    return certificates;
  }

  /** Waits until both agents of Paris have a current answer from Berlin. */
  public void awaitLink() throws IOException {
    for (MemberHost agent : paris.agents()) {
      Retry.until(
          agent.machine().name() + " is linked to " + BERLIN,
          () -> agent.daemon().find("job-" + BERLIN).kind() == Reply.Kind.CURRENT);
    }
  }

  /** Kills all processes. Idempotent, and safe to call from a shutdown hook. */
  @Override
  public synchronized void close() {
    if (isClosed) {
      return;
    }
    isClosed = true;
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
