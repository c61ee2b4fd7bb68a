package io.paceline.system.library;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.handler.codec.http.QueryStringDecoder;
import io.paceline.Paceline;
import io.paceline.catalog.Bytes;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.internal.lookup.DefaultServiceCatalog;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.gossip.internal.node.GossipConfig;
import io.paceline.http.internal.HttpApi;
import io.paceline.http.internal.routing.HttpCall;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.internal.wiring.PacelineInternals;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Reads the service "consul", which is derived from the members, as Consul's clients do. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class MembersAsConsulServiceTest {
  private static final String CONSUL = "/v1/health/service/consul?passing";

  @AutoClose("abort")
  private final Paceline member = Paceline.builder().node("a").bind("127.0.0.1:0").start();

  private final DefaultGossipNode a = PacelineInternals.runtime(member).gossipNode();
  private final DefaultServiceCatalog services = PacelineInternals.runtime(member).catalog();
  private final HttpApi api = HttpApi.builder(services, a.registry(), "a").gossip(a).build();

  MembersAsConsulServiceTest() throws IOException {}

  @Test
  void instances_of_consul_are_the_alive_members() {
    try (DefaultGossipNode b = start("b")) {
      a.join(List.of("127.0.0.1:" + b.address().getPort())).join();
      await().until(() -> services.lookupRegistered("consul").entries().size() == 2);
      assertThat(services.lookupRegistered("Consul").entries())
          .extracting(entry -> entry.instance().port())
          .containsExactly(a.address().getPort(), b.address().getPort());
      assertThat(b.catalog().lookupRegistered("consul").entries()).as("not replicated").isEmpty();

      String index = send(CONSUL).join().headers().get("X-Consul-Index");
      CompletableFuture<HttpReply> held = send(CONSUL + "&index=" + index);
      b.leave().join();
      assertThat(held.join().body().utf8())
          .contains("\"Node\":\"a\"", "serfHealth")
          .doesNotContain("\"Node\":\"b\"");
    }
  }

  @Test
  void a_registration_is_visible_at_once_and_keeps_the_view_of_consul() {
    ServiceView before = services.lookupRegistered("consul");
    a.registry().registerAsync(ServiceInstance.builder("web").port(0).build()).join();

    assertThat(send("/v1/catalog/services").join().body().utf8())
        .isEqualTo("{\"consul\":[],\"web\":[]}");
    assertThat(services.lookupRegistered("consul")).isSameAs(before);
  }

  @Test
  void lists_of_paceline_show_consul_only_on_request() {
    assertThat(services.snapshot().services()).isEmpty();
    assertThat(send("/v1/paceline/health").join().body().utf8()).isEqualTo("[]");
    assertThat(send("/v1/catalog/node/a").join().body().utf8()).contains("\"Service\":\"consul\"");
    assertThat(send("/v1/agent/services").join().body().utf8()).isEqualTo("{}");
    assertThat(send("/v1/paceline/services").join().body().utf8()).isEqualTo("[]");
    assertThat(send("/v1/paceline/services?service=consul").join().body().utf8())
        .contains("consul");
  }

  private CompletableFuture<HttpReply> send(String uri) {
    QueryStringDecoder parsed = new QueryStringDecoder(uri);
    return api.handle(HttpCall.of("GET", parsed.path(), "", parsed.parameters(), Bytes.EMPTY))
        .toCompletableFuture();
  }

  private static DefaultGossipNode start(String name) {
    try {
      return DefaultGossipNode.start(GossipConfig.lan(name).bind("127.0.0.1", 0).build());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
