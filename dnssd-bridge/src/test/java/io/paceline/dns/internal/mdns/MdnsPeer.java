package io.paceline.dns.internal.mdns;

import static java.util.Objects.requireNonNull;

import io.netty.util.NetUtil;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.registry.OriginRegistry;
import io.paceline.catalog.internal.snapshot.Origin;
import io.paceline.dns.MdnsConfig;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.gossip.internal.node.GossipConfig;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A Paceline member that runs the mDNS bridge in a separate process on an {@link AvahiLink}. */
final class MdnsPeer {
  private final DefaultGossipNode node;
  private @Nullable MdnsDriver bridge;

  private MdnsPeer() throws IOException {
    InetSocketAddress loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    node = DefaultGossipNode.start(GossipConfig.lan("peer").bind(loopback).build());
  }

  /**
   * Reads commands from standard input, one per line with tab-separated arguments, and prints a
   * one-line response to each.
   */
  public static void main(String[] args) throws IOException {
    MdnsPeer peer = new MdnsPeer();
    new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
        .lines()
        .map(line -> line.equals("heap") ? heapKib() : peer.execute(List.of(line.split("\t", -1))))
        .forEach(System.out::println);
    System.exit(0);
  }

  private static long heapKib() {
    System.gc();
    return (Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory()) >> 10;
  }

  private Object execute(List<String> words) {
    switch (words.get(0)) {
      case "start" ->
          bridge =
              MdnsDriver.start(
                  config(words.subList(1, words.size())),
                  node.name(),
                  node.catalog(),
                  node.registry());
      case "register" -> node.registry().registerAsync(instance("web", words).build()).join();
      case "register-elsewhere" ->
          node.registry().registerAsync(instance("db", words).address("10.77.0.9").build()).join();
      case "deregister" -> node.registry().deregister(words.get(1)).join();
      case "close" -> requireNonNull(bridge).close();
      default -> {
        return read(words);
      }
    }
    return "done";
  }

  private Object read(List<String> words) {
    return switch (words.get(0)) {
      case "instances" ->
          node.catalog().lookup(words.get(1)).entries().stream().map(MdnsPeer::shown).toList();
      case "status" -> status(requireNonNull(bridge));
      case "threads" ->
          Thread.getAllStackTraces().keySet().stream()
              .map(Thread::getName)
              .filter(name -> name.contains("mdns"))
              .toList();
      default -> throw new IllegalArgumentException(words.get(0));
    };
  }

  private static MdnsConfig config(List<String> browsed) {
    return MdnsConfig.builder()
        .links(
            List.of(
                NetUtil.createInetAddressFromIpAddressString(AvahiLink.PEER),
                NetUtil.createInetAddressFromIpAddressString("10.98.0.1")))
        .publish(List.of("web", "db"))
        .browse(browsed)
        .build();
  }

  /**
   * Parses an instance from {@code words}, which holds the command, name, port and optional tags.
   */
  private static ServiceInstance.Builder instance(String service, List<String> words) {
    return ServiceInstance.builder(service)
        .id(words.get(1))
        .port(Integer.parseInt(words.get(2)))
        .tags(words.subList(3, words.size()))
        .meta(Map.of("dnssd-name", words.get(1), "path", "/"));
  }

  private static String shown(ServiceEntry entry) {
    ServiceInstance instance = entry.instance();
    String queue = instance.meta().getOrDefault("rp", "");
    return instance.id() + " " + entry.address() + ":" + instance.port() + " " + queue;
  }

  private String status(MdnsDriver bridge) {
    List<ServiceInstance> imported =
        new OriginRegistry(node.registry(), Origin.Kind.MDNS).instances();
    return bridge.hostName() + " " + bridge.published() + " imported=" + imported;
  }
}
