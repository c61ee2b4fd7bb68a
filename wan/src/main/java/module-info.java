/**
 * The links between datacenters. This module has no API: applications configure the links on {@code
 * Paceline.Builder}.
 */
// The targets of the qualified exports are compiled after this module.
@SuppressWarnings("module")
module io.paceline.wan {
  requires static java.compiler; // for @Generated
  requires transitive io.paceline.gossip;
  requires io.paceline.common;
  requires io.netty.buffer;
  requires io.netty.codec;
  requires io.netty.common;
  requires io.netty.handler;
  requires io.netty.transport;
  requires org.slf4j;

  exports io.paceline.wan to
      io.paceline;
  exports io.paceline.wan.config to
      io.paceline,
      io.paceline.simulator;
  exports io.paceline.wan.engine to
      io.paceline.simulator;
}
