package io.paceline.consul.reap;

import io.paceline.consul.client.ServerGroup;
import io.paceline.consul.status.ConsulException;
import java.util.Objects;

/** A reaper's writes to a peer's node as it was read once, for tests with a real server. */
public final class FencedWrites {
  private final ServerGroup servers;
  private final PeerRecord record;

  public FencedWrites(ServerGroup servers, String member) throws ConsulException {
    this.servers = servers;
    this.record = Objects.requireNonNull(PeerRecord.read(servers, ReaperConfig.of("dc1"), member));
  }

  public void turnCritical() throws ConsulException {
    record.turnCritical(servers);
  }

  public void remove() throws ConsulException {
    record.remove(servers);
  }
}
