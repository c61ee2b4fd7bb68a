package io.paceline.gossip.message;

import io.paceline.catalog.Bytes;
import org.jspecify.annotations.Nullable;

/** One member as the sender of a {@link Message.PushPull} sees it. */
public record PushPullNode(
    String name,
    PeerAddress address,
    Bytes meta,
    long incarnation,
    SwimState state,
    Versions versions) {
  /**
   * Compares all fields. This method is hand-written because the generated one loads 70 hidden
   * classes on first use. Every node compares its peers' member lists with its own.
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
