/** TLS keys and trust from PEM files, for Paceline's other modules. It has no API. */
@SuppressWarnings("module") // Our other modules are compiled later.
module io.paceline.tls {
  requires io.paceline.catalog;
  requires org.slf4j;

  exports io.paceline.tls to
      io.paceline,
      io.paceline.consul,
      io.paceline.dns,
      io.paceline.gossip,
      io.paceline.http,
      io.paceline.sidecar;
}
