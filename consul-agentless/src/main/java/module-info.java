/**
 * Reads and writes Consul's catalog without a Consul agent. Start with {@link
 * io.paceline.consul.ConsulServers}.
 */
@SuppressWarnings("requires-automatic") // HttpClient 4 has no module descriptor.
module io.paceline.consul {
  requires static auto.value.annotations;
  requires static io.paceline.gossip; // for io.paceline.consul.gossip only
  requires transitive io.paceline.catalog;
  requires io.paceline.tls;
  requires com.github.benmanes.caffeine;
  requires com.google.gson;
  requires jdk.net;
  requires org.apache.httpcomponents.httpclient;
  requires org.apache.httpcomponents.httpcore;
  requires org.slf4j;

  // HttpClient needs these and cannot declare them.
  requires java.naming;
  requires java.security.jgss;
  requires org.apache.commons.codec;
  requires org.apache.commons.logging;

  exports io.paceline.consul;
  exports io.paceline.consul.gossip;
}
