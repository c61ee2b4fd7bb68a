package io.paceline.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paceline.Paceline;
import io.paceline.catalog.CatalogEvent;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.registry.CheckResult;
import io.paceline.catalog.registry.HealthCheck;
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
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;

/** Everything that a member can do besides registering and looking up. */
public final class JavaExample {

  private JavaExample() {}

  /**
   * Runs each snippet once.
   *
   * @param args a directory for the node's state, then seeds; without seeds it is a cluster of one
   */
  public static void main(String[] args) throws Exception {
    String[] seeds = Arrays.copyOfRange(args, 1, args.length);
    try (Paceline paceline = start(Path.of(args[0]), seeds)) {
      GossipNode node = paceline.node();
      Subscription listener = members(node);
      events(node);
      queries(node);
      tags(node);
      Subscription watch = watch(paceline);
      checks(paceline);
      rotate(node);
      watch.close();
      listener.close();
    }
  }

  private static Paceline start(Path directory, String[] seeds) throws IOException {
    byte[] secret = new byte[32];
    new SecureRandom().nextBytes(secret);
    String key = Base64.getEncoder().encodeToString(secret);
    // region start
    Paceline paceline =
        Paceline.builder()
            .node("orders-1")
            .join(seeds)
            .key(key)
            .dataDir(directory)
            .tag("role", "orders")
            .gossip(gossip -> gossip.leaveTimeout(Duration.ofSeconds(10)))
            .start();
    // endregion
    return paceline;
  }

  private static Subscription members(GossipNode node) {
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
    return subscription;
  }

  private static void events(GossipNode node) {
    boolean coalesce = true; // a receiver may skip all but the latest event of this name
    node.fireEvent("deploy", "v2".getBytes(UTF_8), coalesce).join();
  }

  private static void queries(GossipNode node) {
    node.handleQuery("uptime", query -> query.respond("3 days".getBytes(UTF_8)));

    QueryRequest request = QueryRequest.builder("uptime").filterTag("role", "^orders$").build();
    QueryProgress.Finished finished = node.query(request).join(); // completes at the timeout
    finished.responses().forEach((member, response) -> System.out.println(member + " responded"));
  }

  private static void tags(GossipNode node) {
    node.setTags(Map.of("role", "orders", "version", "2")).join(); // replaces all tags
  }

  private static Subscription watch(Paceline paceline) {
    Subscription watch =
        paceline
            .catalog()
            .watch(
                "orders",
                event -> {
                  if (event instanceof CatalogEvent.Current current) {
                    System.out.println(current.view().entries().size() + " instances");
                  } else if (event instanceof CatalogEvent.Registered added) {
                    System.out.println("new instance at " + added.entry().address());
                  }
                });
    return watch;
  }

  private static void checks(Paceline paceline) {
    // region checks
    ServiceInstance orders = ServiceInstance.builder("orders").port(8080).build();
    HealthCheck http = HealthCheck.http("http://127.0.0.1:8080/healthz").build();
    HealthCheck ttl = HealthCheck.ttl(Duration.ofSeconds(30)).build();
    paceline.register(orders, http, ttl);

    paceline.registry().report("orders", "ttl", CheckResult.passing("42 orders done")).join();
    // endregion
  }

  private static void rotate(GossipNode node) {
    byte[] newKey = new byte[32];
    new SecureRandom().nextBytes(newKey);
    KeyringReport report = node.keyring().install(newKey).join();
    if (report.isComplete()) { // each member has the key: now all can encrypt with it
      report = node.keyring().use(newKey).join();
    }
    System.out.println("key rotated: " + report.isComplete());
  }
}
