/** Consul's HTTP API, used by the agent and the Ecwid adapter. It has no public Java API. */
// These warnings are expected: the qualified exports name modules that are compiled later, and
// RE2/J has no module descriptor. The module is open so that Gson can access its records.
@SuppressWarnings({"module", "requires-automatic"})
open module io.paceline.http {
  requires static java.compiler; // for @Generated
  requires transitive io.paceline.consul;
  requires transitive io.paceline.gossip;
  requires com.github.benmanes.caffeine;
  requires com.google.gson;
  requires com.google.re2j;
  requires io.netty.common;
  requires org.slf4j;

  exports io.paceline.http.internal to
      io.paceline.consul.ecwid;
  exports io.paceline.http.internal.access to
      io.paceline.consul.ecwid;
  exports io.paceline.http.internal.checks to
      io.paceline.consul.ecwid;
  exports io.paceline.http.internal.proxy to
      io.paceline.consul.ecwid;
  exports io.paceline.http.internal.routing to
      io.paceline.consul.ecwid;
}
