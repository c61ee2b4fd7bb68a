package io.paceline.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paceline.catalog.CatalogEvent;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.registry.CheckResult;
import io.paceline.catalog.registry.HealthCheck;
import io.paceline.gossip.GossipConfig;
import io.paceline.gossip.GossipNode;
import io.paceline.gossip.cluster.KeyringReport;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MembershipEvent;
import io.paceline.gossip.cluster.MembershipListener;
import io.paceline.gossip.cluster.QueryProgress;
import io.paceline.gossip.cluster.QueryRequest;
import io.paceline.gossip.cluster.UserEvent;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Everything that a member can do besides registering and looking up: the snippets of the guide.
 */
public final class JavaExample {

  private JavaExample() {}

  /**
   * Runs each snippet once.
   *
   * @param args a directory for the node's state, then seeds; without seeds it is a cluster of one
   */
  public static void main(String[] args) throws Exception {
    List<String> seeds = List.of(args).subList(1, args.length);
    try (GossipNode node = start(Path.of(args[0]), seeds)) {
      Subscription listener = members(node);
      events(node);
      queries(node);
      tags(node);
      Subscription watch = watch(node);
      checks(node);
      rotate(node);
      watch.close();
      listener.close();
    }
  }

  private static GossipNode start(Path directory, List<String> seeds) throws IOException {
    byte[] key = new byte[32];
    new SecureRandom().nextBytes(key);
    // region start
    GossipConfig config =
        GossipConfig.lan("orders-1")
            .bind("0.0.0.0", 7946) // or one address of this host; port 0 takes any free one
            .seeds(seeds) // HOST or HOST:PORT; names are resolved repeatedly
            .key(key) // 16, 24 or 32 bytes, the same at each member
            .tag("role", "orders")
            .dataDirectory(directory) // services, known peers and keys survive a restart
            .build();
    GossipNode node = GossipNode.start(config);
    // endregion
    return node;
  }

  private static Subscription members(GossipNode node) {
    // region members
    for (Member member : node.members()) {
      System.out.println(member.name() + " " + member.status() + " " + member.tags());
    }

    Subscription subscription =
        node.listen(
            new MembershipListener() {
              @Override
              public void onMembership(MembershipEvent event) {
                System.out.println(event);
              }

              @Override
              public void onUserEvent(UserEvent event) {
                System.out.println("event " + event.name());
              }
            });
    // endregion
    return subscription;
  }

  private static void events(GossipNode node) {
    // region event
    boolean coalesce = true; // a receiver may skip all but the latest event of this name
    node.fireEvent("deploy", "v2".getBytes(UTF_8), coalesce).join();
    // endregion
  }

  private static void queries(GossipNode node) {
    // region query
    node.handleQuery("uptime", query -> query.respond("3 days".getBytes(UTF_8)));

    QueryRequest request = QueryRequest.builder("uptime").filterTag("role", "^orders$").build();
    QueryProgress.Finished finished = node.query(request).join(); // completes at the timeout
    finished.responses().forEach((member, response) -> System.out.println(member + " responded"));
    // endregion
  }

  private static void tags(GossipNode node) {
    // region tags
    node.setTags(Map.of("role", "orders", "version", "2")).join(); // replaces all tags
    // endregion
  }

  private static Subscription watch(GossipNode node) {
    // region watch
    Subscription watch =
        node.catalog()
            .watch(
                "orders",
                event -> {
                  if (event instanceof CatalogEvent.Current current) {
                    System.out.println(current.view().entries().size() + " instances");
                  } else if (event instanceof CatalogEvent.Registered added) {
                    System.out.println("new instance at " + added.entry().address());
                  }
                });
    // endregion
    return watch;
  }

  private static void checks(GossipNode node) {
    // region checks
    ServiceInstance orders = ServiceInstance.builder("orders").port(8080).build();
    HealthCheck http = HealthCheck.http("http://127.0.0.1:8080/healthz").build();
    HealthCheck ttl = HealthCheck.ttl(Duration.ofSeconds(30)).build();
    node.catalog().register(orders, List.of(http, ttl)).join();

    node.catalog().report("orders", "ttl", CheckResult.passing("42 orders done")).join();
    // endregion
  }

  private static void rotate(GossipNode node) {
    byte[] newKey = new byte[32];
    new SecureRandom().nextBytes(newKey);
    // region keys
    KeyringReport report = node.keyring().install(newKey).join();
    if (report.isComplete()) { // each member has the key: now all can encrypt with it
      report = node.keyring().use(newKey).join();
    }
    // endregion
    System.out.println("key rotated: " + report.isComplete());
  }
}
