package io.paceline.gossip.internal.message;

import io.paceline.catalog.Bytes;

/** A member's state, as reported by the sender of a {@link Message.PushPull}. */
public record PushPullNode(
    String name,
    PeerAddress address,
    Bytes meta,
    long incarnation,
    SwimState state,
    Versions versions) {}
