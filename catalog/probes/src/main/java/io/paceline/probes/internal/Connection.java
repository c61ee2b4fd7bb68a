package io.paceline.probes.internal;

import io.netty.channel.Channel;
import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.internal.probe.Probe;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A TCP connection of a probe, with all that it takes to open another one to the same server.
 *
 * @param protocol the application protocol that was offered (ALPN)
 */
record Connection(
    Channel channel,
    InetAddress address,
    HostAndPort target,
    Probe.@Nullable Tls tls,
    @Nullable String protocol) {
  /** Resolves a target to this server, so that a DNS failure cannot look like its crash. */
  CompletableFuture<List<InetAddress>> resolve(HostAndPort unused) {
    return CompletableFuture.completedFuture(List.of(address));
  }
}
