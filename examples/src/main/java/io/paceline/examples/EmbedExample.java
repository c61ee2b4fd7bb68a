package io.paceline.examples;

// region embed
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.gossip.GossipConfig;
import io.paceline.gossip.GossipNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Prints where "web" is. The argument is any member of the cluster. */
public final class EmbedExample {
  public static void main(String[] args) throws Exception {
    GossipConfig config =
        GossipConfig.lan("orders-1")
            .bind("0.0.0.0", 7947) // the default, 127.0.0.1, reaches no other host
            .keyring(Files.readString(Path.of("cluster.key"))) // required beyond loopback
            .seeds(args)
            .build();
    try (GossipNode node = GossipNode.start(config)) {
      node.catalog().register(ServiceInstance.builder("orders").port(8080).build()).join();
      var web = new CompletableFuture<ServiceEntry>();
      node.catalog()
          .watchAll(
              all -> all.service("web").entries().stream().findAny().ifPresent(web::complete));
      ServiceEntry found = web.get(1, TimeUnit.MINUTES);
      System.out.println("web is at " + found.address() + ":" + found.instance().port());
    }
  }
}
// endregion
