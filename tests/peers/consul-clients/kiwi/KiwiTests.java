import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.kiwiproject.consul.AgentClient;
import org.kiwiproject.consul.Consul;
import org.kiwiproject.consul.NotRegisteredException;
import org.kiwiproject.consul.cache.ConsulCache;
import org.kiwiproject.consul.cache.KVCache;
import org.kiwiproject.consul.cache.ServiceHealthCache;
import org.kiwiproject.consul.model.catalog.ImmutableCatalogDeregistration;
import org.kiwiproject.consul.model.catalog.ImmutableCatalogRegistration;
import org.kiwiproject.consul.model.health.ImmutableService;
import org.kiwiproject.consul.model.session.ImmutableSession;

/** Tests of the agent at 127.0.0.1:8500 through kiwiproject's client. See OwnSuite in ../run. */
final class KiwiTests {
  private final Consul consul = Consul.builder().withReadTimeoutMillis(60_000).build();
  private final AgentClient agent = consul.agentClient();

  void kiwi_agent_is_a_member_and_a_node() {
    expect("node1", agent.getAgent().getConfig().getNodeName());
    expect("node1", agent.getMembers().get(0).getName());
    expect(List.of("dc1"), consul.catalogClient().getDatacenters());
    expect(List.of(consul.statusClient().getLeader()), consul.statusClient().getPeers());
  }

  void kiwi_cache_follows_the_health_of_a_service() throws Exception {
    try (var cache = ServiceHealthCache.newCache(consul.healthClient(), "web")) {
      cache.start();
      await(cache, Map::isEmpty);
      agent.register(80, 3_600L, "web", "web-1", List.of("v1"), Map.of("rack", "r1"));
      agent.pass("web-1");
      var service = await(cache, all -> all.size() == 1).values().iterator().next().getService();
      expect(List.of("v1"), service.getTags());
      expect(Map.of("rack", "r1"), service.getMeta());
      agent.toggleMaintenanceMode("web-1", true);
      await(cache, Map::isEmpty);
      agent.deregister("web-1");
      expect(false, agent.isRegistered("web-1"));
    }
  }

  void kiwi_check_shows_its_last_report() throws NotRegisteredException {
    agent.registerCheck("disk", "free space", 3_600L);
    agent.warnCheck("disk", "10 GB");
    agent.warnCheck("disk", "9 GB");
    var check = agent.getChecks().get("disk");
    agent.deregisterCheck("disk");
    expect("warning", check.getStatus());
    expect(Optional.of("9 GB"), check.getOutput());
    expect(false, agent.getChecks().containsKey("disk"));
  }

  void kiwi_catalog_keeps_an_external_node() {
    var catalog = consul.catalogClient();
    var db = ImmutableService.builder().id("db").service("db").address("").port(5432).build();
    catalog.register(
        ImmutableCatalogRegistration.builder().node("rds").address("10.0.0.9").service(db).build());
    expect("10.0.0.9", catalog.getService("db").getResponse().get(0).getAddress());
    expect(5432, catalog.getNode("rds").getResponse().getServices().get("db").getPort());
    catalog.deregister(ImmutableCatalogDeregistration.builder().node("rds").build());
    expect(List.of(), catalog.getService("db").getResponse());
  }

  void kiwi_kv_cache_follows_a_prefix() throws Exception {
    var kv = consul.keyValueClient();
    try (var cache = KVCache.newCache(kv, "config/")) {
      cache.start();
      await(cache, Map::isEmpty);
      kv.putValue("config/size", "7");
      expect(Optional.of("7"), await(cache, all -> all.size() == 1).get("size").getValueAsString());
      kv.deleteKeys("config");
      await(cache, Map::isEmpty);
    }
  }

  void kiwi_session_holds_a_lock() {
    var kv = consul.keyValueClient();
    var session = ImmutableSession.builder().ttl("60s").build();
    String first = consul.sessionClient().createSession(session).getId();
    String second = consul.sessionClient().createSession(session).getId();
    expect(true, kv.acquireLock("lock", first));
    expect(false, kv.acquireLock("lock", second));
    expect(first, consul.sessionClient().renewSession(first).orElseThrow().getId());
    expect(true, kv.releaseLock("lock", first));
    expect(true, kv.acquireLock("lock", second));
  }

  private static <K, V> Map<K, V> await(ConsulCache<K, V> cache, Predicate<Map<K, V>> condition)
      throws Exception {
    expect(true, cache.awaitInitialized(1, TimeUnit.MINUTES));
    CompletableFuture<Map<K, V>> met = new CompletableFuture<>();
    ConsulCache.Listener<K, V> listener =
        content -> {
          if (condition.test(content)) {
            met.complete(content);
          }
        };
    cache.addListener(listener);
    listener.notify(cache.getMap());
    return met.get(1, TimeUnit.MINUTES);
  }

  private static void expect(Object expected, Object actual) {
    if (!expected.equals(actual)) {
      throw new AssertionError("expected " + expected + ", was " + actual);
    }
  }

  public static void main(String[] names) throws ReflectiveOperationException {
    if (names.length == 0) {
      Stream.of(KiwiTests.class.getDeclaredMethods())
          .map(Method::getName)
          .filter(name -> name.startsWith("kiwi_"))
          .sorted()
          .forEach(System.out::println);
    }
    for (String name : names) {
      try {
        KiwiTests.class.getDeclaredMethod(name).invoke(new KiwiTests());
        System.out.println("PASSED " + name);
      } catch (InvocationTargetException e) {
        System.out.println("FAILED " + name);
        e.getCause().printStackTrace();
      }
    }
    System.exit(0);
  }
}
