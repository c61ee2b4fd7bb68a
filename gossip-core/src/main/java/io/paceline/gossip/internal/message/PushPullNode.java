package io.paceline.gossip.internal.message;

import io.paceline.catalog.Bytes;
import org.jspecify.annotations.Nullable;

/** A member's state, as reported by the sender of a {@link Message.PushPull}. */
public record PushPullNode(
    String name,
    PeerAddress address,
    Bytes meta,
    long incarnation,
    SwimState state,
    Versions versions) {
  /**
   * Compares all fields. Written by hand because the generated method loads 70 hidden classes on
   * first use, a cost that every node would pay when comparing a peer's member list with its own.
   */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof PushPullNode that
        && incarnation == that.incarnation
        && state == that.state
        && name.equals(that.name)
        && address.equals(that.address)
        && meta.equals(that.meta)
        && versions.equals(that.versions);
  }

  @Override
  public int hashCode() {
    return name.hashCode();
  }
}
