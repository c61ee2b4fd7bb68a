package io.paceline.testing.differential;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.testing.Ports;
import io.paceline.testing.differential.Order.Kind;
import io.paceline.testing.differential.Workload.Fault;
import io.paceline.testing.fakes.FakeSource;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.X509TrustManager;

/**
 * The {@code orders} instances for one run of a workload, with or without Paceline. Drained
 * instances keep serving, so the plain client can use a fixed instance list, which is the best case
 * for it. Thread-safe.
 */
public final class Deployment implements Closeable {
  public static final String SERVICE = "orders";

  private static final int FAULTY = 0;

  private final Workload workload;
  private final List<ServiceInstance> instances = new ArrayList<>();
  private final FakeSource source = new FakeSource();
  private final AtomicInteger turn = new AtomicInteger();
  private final Queue<Closeable> resources = Collections.asLifoQueue(new ArrayDeque<>());
  private volatile Consumer<ServiceInstance> drainer =
      it -> source.remove(InstanceBuilder.from(it).node(it.id()).build());

  private final KeyManagerFactory keys;
  private final X509TrustManager trust;
  private final SSLContext tls = SSLContext.getInstance("TLS");

  private final Set<Integer> rejected = ConcurrentHashMap.newKeySet();
  private final Set<Integer> executed = ConcurrentHashMap.newKeySet();
  private final Set<Order> duplicates = ConcurrentHashMap.newKeySet();
  private final CountDownLatch shortOrdersDone = new CountDownLatch(1);

  /**
   * Starts the instances. They share a certificate that is valid for the service name and all of
   * their addresses.
   */
  public Deployment(Host host, Workload workload) throws Exception {
    this.workload = workload;
    CertificateBuilder certificate =
        new CertificateBuilder().subject("CN=" + SERVICE).addSanDnsName(SERVICE);
    for (int i = 0; i < workload.instances(); i++) {
      certificate.addSanIpAddress(address(i));
    }
    X509Bundle bundle = certificate.setIsCertificateAuthority(true).buildSelfSigned();
    keys = bundle.toKeyManagerFactory();
    trust = (X509TrustManager) bundle.toTrustManager();
    tls.init(keys.getKeyManagers(), new X509TrustManager[] {trust}, null);

    closeLater(source.serviceCatalog()::close);
    for (int i = 0; i < workload.instances(); i++) {
      start(host, i);
    }
  }

  public ClientSettings settings() {
    return workload.client();
  }

  /** Returns all instances, including the faulty and the drained ones. */
  public List<ServiceInstance> instances() {
    return List.copyOf(instances);
  }

  /** Returns a catalog of the instances. Draining an instance removes it from this catalog. */
  public ServiceCatalog catalog() {
    return source.serviceCatalog();
  }

  /**
   * Overrides how an instance is drained. Use this if the client under test has its own catalog.
   */
  public void onDrain(Consumer<ServiceInstance> action) {
    drainer = action;
  }

  /** Returns the service's URL, without a path. */
  public String url() {
    return scheme() + SERVICE;
  }

  /** Returns an instance's URL, without a path. */
  public String url(ServiceInstance instance) {
    return scheme() + instance.address().orElseThrow() + ":" + instance.port();
  }

  /**
   * Returns the request URL for a client that has no load balancer of its own. Without Paceline,
   * successive calls cycle through the instances in round-robin order.
   */
  public String url(Side side, Order order) {
    return (side == Side.PACELINE
            ? url()
            : url(instances.get(turn.getAndIncrement() % instances.size())))
        + order.path();
  }

  /** Returns the TLS context shared by clients and servers. */
  public SSLContext tls() {
    return tls;
  }

  public X509TrustManager trust() {
    return trust;
  }

  public KeyManagerFactory keys() {
    return keys;
  }

  /**
   * Registers a resource to be closed with this deployment. Resources are closed in reverse order
   * of registration.
   */
  public synchronized void closeLater(Closeable resource) {
    resources.add(resource);
  }

  @Override
  public synchronized void close() throws IOException {
    while (!resources.isEmpty()) {
      resources.remove().close();
    }
  }

  void finishLongOrders() {
    shortOrdersDone.countDown();
  }

  Set<Order> duplicates() {
    return Set.copyOf(duplicates);
  }

  private void start(Host host, int index) throws IOException {
    ServiceInstance instance =
        ServiceInstance.builder(SERVICE)
            .id(SERVICE + "-" + index)
            .address(address(index))
            .port(Ports.free())
            .build();
    instances.add(instance);
    source.put(instance.id(), instance);
    if (!has(index, Fault.REFUSING_INSTANCE)) {
      InetSocketAddress address =
          DelayedNetwork.bindAddress(workload.roundTripMillis(), instance.port());
      closeLater(host.serve(address, this, (order, filtered) -> handle(index, order, filtered)));
    }
  }

  private String handle(int instance, Order order, boolean filtered) throws InterruptedException {
    if ((has(instance, Fault.REJECTING_INSTANCE) && order.isGet())
        || (order.kind() == Kind.REJECTED_ONCE && rejected.add(order.id()))) {
      return Backend.REJECT;
    }
    if (!executed.add(order.id())) {
      duplicates.add(order);
      return order.receipt(filtered);
    }
    switch (order.kind()) {
      // The wait is bounded, because the short requests may be queued behind this one.
      case LONG ->
          shortOrdersDone.await(settings().timeout().toMillis() / 10, TimeUnit.MILLISECONDS);
      case OVERDUE -> Thread.sleep(settings().timeout().toMillis() * 3);
      case DRAINING -> {
        drainer.accept(instances.get(instance));
        Thread.sleep(300); // simulate the request's remaining work
      }
      case SHORT, REJECTED_ONCE, DROPPED -> {}
    }
    return order.kind() == Kind.DROPPED ? Backend.DROP : order.receipt(filtered);
  }

  private boolean has(int instance, Fault fault) {
    return instance == FAULTY && workload.fault() == fault;
  }

  private String address(int instance) {
    return has(instance, Fault.UNREACHABLE_INSTANCE)
        ? DelayedNetwork.UNREACHABLE
        : DelayedNetwork.address(instance, workload.roundTripMillis());
  }

  private String scheme() {
    return settings().tls() ? "https://" : "http://";
  }
}
