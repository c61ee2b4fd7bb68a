package io.paceline.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Channel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.paceline.catalog.ServiceInstance;
import io.paceline.dns.DnsConfig;
import io.paceline.dns.internal.server.UnicastServer;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.gossip.internal.node.GossipConfig;
import io.paceline.testing.Interop;
import io.paceline.testing.IsolatedHost;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * Tests grpc-java's built-in DNS resolver, without this adapter, as described in docs/guide/dns.md.
 */
@Interop
class DnsResolverInteropTest {
  private static final List<String> INSTANCES = List.of("127.0.0.2", "127.0.0.3");

  @Test
  void calls_every_instance_if_paceline_is_the_systems_name_server() throws IOException {
    try (IsolatedHost host = new IsolatedHost()) {
      host.replace("/etc/resolv.conf", "nameserver 127.0.0.1\n");

      assertThat(host.run(IsolatedHost.java(OnHost.class))).contains("called " + INSTANCES);
    }
  }

  /** Runs the name server, the instances and the client on a host where port 53 is free. */
  static final class OnHost {
    private OnHost() {}

    public static void main(String[] args) throws IOException {
      InetAddress loopback = InetAddress.getLoopbackAddress();
      DefaultGossipNode node =
          DefaultGossipNode.start(
              GossipConfig.local("n1").bind(new InetSocketAddress(loopback, 0)).build());
      UnicastServer.start(
          DnsConfig.builder().bind(new InetSocketAddress(loopback, 53)).build(), node.catalog());
      for (String ip : INSTANCES) {
        NettyServerBuilder.forAddress(new InetSocketAddress(ip, 8080))
            .addService(new WhoService(ip))
            .build()
            .start();
        node.registry()
            .registerAsync(ServiceInstance.builder("web").port(0).id(ip).address(ip).build())
            .join();
      }

      Channel channel =
          ManagedChannelBuilder.forTarget("dns:///web.service.consul:8080")
              .defaultLoadBalancingPolicy("round_robin")
              .usePlaintext()
              .build();
      Set<String> called = new TreeSet<>();
      while (called.size() < INSTANCES.size()) {
        called.add(WhoService.ask(channel));
      }
      System.out.println("called " + called);
      System.exit(0);
    }
  }
}
