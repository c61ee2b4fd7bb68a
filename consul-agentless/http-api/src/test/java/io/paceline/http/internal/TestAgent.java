package io.paceline.http.internal;

import static org.awaitility.Awaitility.await;

import io.netty.handler.codec.http.QueryStringDecoder;
import io.paceline.catalog.Bytes;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.internal.lookup.DefaultServiceCatalog;
import io.paceline.catalog.internal.registry.ManagedRegistry;
import io.paceline.catalog.internal.source.RoundTrips;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.gossip.internal.node.GossipConfig;
import io.paceline.http.internal.local.LocalAgent;
import io.paceline.http.internal.local.PoolDatacenters;
import io.paceline.http.internal.routing.HttpCall;
import io.paceline.http.internal.routing.HttpReply;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Runs a real node on loopback and lets tests call its HTTP API directly, without an HTTP server.
 */
public final class TestAgent implements AutoCloseable {
  public final DefaultGossipNode node;
  public final LocalAgent local;
  final HttpApi api;
  public Function<String, RoundTrips> roundTrips = member -> RoundTrips.UNKNOWN;

  /** Creates an agent that serves the node's own catalog. */
  public TestAgent(String name) {
    this(name, DefaultGossipNode::catalog);
  }

  public TestAgent(String name, Function<DefaultGossipNode, DefaultServiceCatalog> catalog) {
    this(GossipConfig.lan(name).bind("127.0.0.1", 0).build(), catalog);
  }

  TestAgent(GossipConfig config, Function<DefaultGossipNode, DefaultServiceCatalog> catalog) {
    try {
      node = DefaultGossipNode.start(config);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    DefaultServiceCatalog services = catalog.apply(node);
    Function<String, RoundTrips> estimates = member -> roundTrips.apply(member);
    local =
        new LocalAgent(
            node.name(),
            "dc1",
            services,
            node.registry(),
            Optional.of(node),
            estimates,
            new PoolDatacenters());
    api =
        HttpApi.builder(services, node.registry(), node.name())
            .gossip(node)
            .roundTripsFrom(estimates)
            .build();
  }

  public ManagedRegistry registry() {
    return node.registry();
  }

  /**
   * Joins the peer and waits until this agent's catalog contains all of the peer's nodes and is
   * current again. Waiting for the nodes isn't enough, because list requests are rejected until the
   * join completes.
   */
  public void join(TestAgent peer) {
    Collection<NodeEntry> expected = peer.local.catalog().nodes();
    CompletableFuture<Void> known = new CompletableFuture<>();
    local
        .services()
        .watchAll(
            catalog -> {
              if (expected.stream().allMatch(node -> catalog.node(node.name()).isPresent())) {
                known.complete(null);
              }
            },
            ForkJoinPool.commonPool());
    node.join(List.of(PeerAddress.of(peer.node.localMember().address()).toString())).join();
    known.orTimeout(1, TimeUnit.MINUTES).join();
    await()
        .atMost(1, TimeUnit.MINUTES)
        .until(() -> node.catalog().snapshot().freshness().isCurrent());
  }

  /** Builds a request. Single quotes in the body are replaced with double quotes. */
  public static HttpCall call(String method, String uri, String body) {
    QueryStringDecoder parsed = new QueryStringDecoder(uri);
    Bytes json = Bytes.utf8(body.replace('\'', '"'));
    return HttpCall.of(method, parsed.path(), "", parsed.parameters(), json);
  }

  public CompletableFuture<HttpReply> send(String method, String uri, String body) {
    return api.handle(call(method, uri, body)).toCompletableFuture();
  }

  /** Sends a request on behalf of an external client. */
  public CompletableFuture<HttpReply> send(HttpCall call) {
    return api.handle(call).toCompletableFuture();
  }

  public HttpReply get(String uri) {
    return send("GET", uri, "").join();
  }

  @Override
  public void close() {
    node.abort();
  }
}
